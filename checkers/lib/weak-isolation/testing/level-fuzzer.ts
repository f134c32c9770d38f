/** The fuzzer for one level: compares its checker with the definition on small histories. */
import type { Checker, History } from '../../../../src/index.ts';
import { type Fuzzer, fuzzer } from '../../../testing/fuzzer.ts';
import { contextOf } from '../../../testing/history.ts';
import { onlyOps } from '../../../testing/witness.ts';
import { holdsByDefinition, isAmbiguous, type LevelName, smallTxns } from './by-definition.ts';
import { evidenceMismatch } from './evidence-holds.ts';
import { type SmallOptions, smallCases, smallHistory } from './small-txns.ts';

export interface LevelFuzz extends SmallOptions {
  readonly name: string;
  readonly level: LevelName;
  readonly checker: Checker;
}

export function levelFuzzer({ name, level, checker, ...size }: LevelFuzz): Fuzzer {
  return fuzzer({
    name,
    about: `${level} by the commit order that it demands, against its definition tried over all orders`,
    cases: smallCases(size),
    history: smallHistory,
    disagreement: (sample) => disagreementOn(smallHistory(sample), { level, checker }),
  });
}

/** Undefined if the checker agrees with the definition and its evidence is valid. */
export function disagreementOn(
  history: History,
  { level, checker }: Pick<LevelFuzz, 'level' | 'checker'>,
): string | undefined {
  const { valid, anomalies, summary } = checker.check(history, contextOf());
  const txns = smallTxns(history);
  const specs = () => `${txns.map((txn) => JSON.stringify(txn)).join('\n')}\n${summary}`;
  for (const anomaly of anomalies) {
    const mismatch = evidenceMismatch(history, anomaly);
    if (mismatch !== undefined) return `${mismatch}\n${specs()}`;
    if (!isAmbiguous(txns) && !reproducesAlone(onlyOps(history, anomaly.ops), anomaly.type, checker))
      return `${anomaly.type} is not in its own witness ${anomaly.ops}\n${specs()}`;
  }
  const holds = holdsByDefinition(txns, level);
  if (valid === false && holds) return `it rejects what the definition allows\n${specs()}`;
  if (valid === true && !holds) return `it allows what the definition does not\n${specs()}`;
  if (valid !== 'unknown' || isAmbiguous(txns)) return undefined;
  return holds ? undefined : `it does not know what is wrong\n${specs()}`;
}

/**
 * The level that each cycle type violates. The checker reports the shortest cycle, and a witness on its own
 * may contain a shorter one than it was built from: without the other transactions less of the causal order
 * is known, so more constraints are added. Witnesses are therefore validated by the definition, not by the
 * checker.
 */
const CONTRADICTED: Readonly<Record<string, LevelName>> = {
  'causal-violation': 'cc',
  'conflict-cycle': 'ccv',
  'happens-before-cycle': 'cm',
};

function reproducesAlone(witness: History, type: string, checker: Checker): boolean {
  const level = CONTRADICTED[type];
  if (level !== undefined) return !holdsByDefinition(smallTxns(witness), level);
  return checker.check(witness, contextOf()).anomalies.some((each) => each.type === type);
}
