/**
 * Checks a set by its final successful read. The read must contain every element whose add completed before
 * it was invoked, no element that was never attempted, and no duplicates. If an element added concurrently or
 * later is missing, it may or may not be lost, and the verdict is unknown. Jepsen's `set` differs: it counts
 * such an element as lost, does not check for duplicates, and counts a failed add as an attempt, whereas here
 * a failed add definitely did not happen.
 */

import {
  type Anomaly,
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type Examined,
  type History,
  NONE,
  TRAITS,
  withExamined,
} from '../../src/index.ts';
import { completionsOf, inOrder, keyPrefix, timesOf } from '../lib/describe-op.ts';
import { Findings, formatValue, unknownResult, validResult } from '../lib/findings.ts';
import { type Skipped, skippingMalformed } from '../lib/malformed-responses.ts';
import { lacking, resultSize, resultSubject } from '../lib/mismatch.ts';
import { parseOptions } from '../lib/options.ts';
import { extentOfLoss } from '../lib/sets/extent-of-loss.ts';
import { isMalformed, type SetPart, setsOf } from '../lib/sets/set-part.ts';
import { OtherReplicas } from '../lib/sets/stale-replica.ts';
import { isOfSets } from '../lib/sets/suggestion.ts';
import { duplicatedElement, unexpectedElement } from '../lib/sets/wrong-elements.ts';
import { counted } from '../lib/wording.ts';

const NAME = 'set';

const ANOMALY_TRAITS: AnomalyTable = {
  lost: TRAITS.lost,
  unexpected: TRAITS.unexpected,
  duplicated: TRAITS.duplicated,
};

export function set(): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: ['lost'],
    check: skippingMalformed(isMalformed, check),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'the final read of a set shows every element whose add succeeded, and nothing else',
  anomalies: {
    lost: 'The add of an element succeeded, and the final read does not show it.',
    unexpected: 'The final read shows an element whose adds failed or had not been invoked.',
    duplicated: 'The final read shows an element more than once.',
  },
  create(options) {
    parseOptions(NAME, options, {});
    return set();
  },
  // Broadcast is eventually consistent, which only `set-full` allows for.
  suggest: (history) => (isOfSets(history) && history.fs.includes('add') ? {} : undefined),
};
export default plugin;

function check(history: History, { realtime = true, faults }: CheckContext, skipped: Skipped): CheckResult {
  const parts = setsOf(history);
  if (typeof parts === 'string') return unknownResult(NAME, parts);
  if (!realtime) return unknownResult(NAME, 'without a real-time order there is no final read');
  const nonEmpty = parts.filter((part) => part.reads.length > 0 || part.acknowledged() > 0);
  const checker = new FinalReads(history, faults);
  for (const part of nonEmpty) checker.check(part, skipped);
  return checker.result(nonEmpty.length);
}

/** A read, and the multiplicity of each element in it, by code. */
interface FinalRead {
  readonly read: number;
  readonly times: ReadonlyMap<number, number>;
}

class FinalReads {
  readonly #history: History;
  readonly #faults: CheckContext['faults'];
  readonly #findings = new Findings(ANOMALY_TRAITS);
  readonly #tally = { judgedSets: 0, attempted: 0, acknowledged: 0, shown: 0, recovered: 0 };
  /** Reasons why some sets cannot be checked; the first is reported. */
  readonly #unknownReasons: string[] = [];

  constructor(history: History, faults: CheckContext['faults']) {
    this.#history = history;
    this.#faults = faults;
  }

  check(part: SetPart, skipped: Skipped): void {
    this.#tally.attempted += part.attempted();
    this.#tally.acknowledged += part.acknowledged();
    const read = part.reads.at(-1);
    if (read === undefined) {
      this.#unknownReasons.push(`${keyPrefix(part.key)}no read succeeded`);
      return;
    }
    const times = this.#occurrences(part, read);
    // The final read was malformed, and may have shown what this one lacks.
    if (skipped.follows(read)) return;
    const late = this.#checkLosses(part, { read, times });
    if (late === 0) this.#tally.judgedSets++;
    else {
      const lacks = `the last read, operation ${read}, began too early to determine the outcome of`;
      this.#unknownReasons.push(`${keyPrefix(part.key)}${lacks} ${counted(late, 'element')}`);
    }
  }

  /** Multiplicity of each element in the read, by code. Elements that were never added also get a code. */
  #occurrences(part: SetPart, read: number): Map<number, number> {
    const history = this.#history;
    const done = history.pairOf(read);
    const times = new Map<number, number>();
    for (const value of part.readAt(history, read)) {
      const code = part.elements.code(value);
      times.set(code, (times.get(code) ?? 0) + 1);
    }
    for (const [code, count] of times) {
      const add = part.firstAdd[code] ?? NONE;
      const observation = { part, read, code };
      if (add === NONE || add > done) {
        this.#findings.add('unexpected', () => unexpectedElement(history, observation));
      } else if (part.okAdd[code] === NONE) this.#tally.recovered++;
      if (count > 1) {
        this.#findings.add('duplicated', () => duplicatedElement(history, { ...observation, times: count }));
      }
    }
    this.#tally.shown += times.size;
    return times;
  }

  /** Returns how many missing elements were not definitely present at the read's invocation. */
  #checkLosses(part: SetPart, final: FinalRead): number {
    const history = this.#history;
    const lost: number[] = [];
    let late = 0;
    for (let code = 0; code < part.okAdd.length; code++) {
      const add = part.okAdd[code]!;
      if (add === NONE || final.times.has(code)) continue;
      if (history.pairOf(add) > final.read) late++;
      else lost.push(add);
    }
    const extent = extentOfLoss(history, lost, this.#faults);
    let replicas: OtherReplicas | undefined;
    for (const add of lost) {
      const code = part.elements.code(history.valueAt(add));
      this.#findings.add('lost', () => {
        replicas ??= new OtherReplicas(history, part, this.#faults);
        return replicas.withDoubt(code, this.#lost({ part, add, read: final.read, extent }));
      });
    }
    return late;
  }

  #lost(loss: {
    readonly part: SetPart;
    readonly add: number;
    readonly read: number;
    readonly extent: string | undefined;
  }): Omit<Anomaly, 'type'> {
    const { part, add, read, extent } = loss;
    const history = this.#history;
    const element = history.valueAt(add);
    const text = formatValue(element);
    const done = history.pairOf(add);
    const at = timesOf(history, [done, read]);
    const completed = completionsOf(history, [add, read]);
    const code = part.elements.code(element);
    // `OtherReplicas` reports the reads that are known to be on another node.
    const ownNode = history.nodeOf(read);
    const isElsewhere = (each: number): boolean => {
      const node = history.nodeOf(each);
      return node !== undefined && ownNode !== undefined && node !== ownNode;
    };
    const rival = part.reads.findLast(
      (each) =>
        history.pairOf(each) > read &&
        !isElsewhere(each) &&
        part.readAt(history, each).some((value) => part.elements.code(value) === code),
    );
    const mismatch = lacking(resultSubject(history, read), [element], resultSize(history, read));
    const dissent = rival === undefined ? '' : `; a concurrent read ${completed(rival)} still shows it`;
    return {
      message: `${keyPrefix(part.key)}the final read ${completed(read)} lacks element ${text}, which was added ${completed(add)}${dissent}`,
      mismatch,
      ...(extent !== undefined && { extent }),
      steps: [
        `Operation ${add}, the add of ${text}, completed at ${at(done)}.`,
        `Operation ${read}, a read, began at ${at(read)}, and does not show ${text}.`,
        'Elements are never removed, and no successful read began later.',
      ],
      ops: inOrder([add, read]),
      ...(part.key === undefined ? {} : { key: part.key }),
      detail: { element },
    };
  }

  result(sets: number): CheckResult {
    const { acknowledged, attempted, recovered } = this.#tally;
    const stats = { ...this.#tally, sets };
    const added = `${counted(acknowledged, 'element')} added`;
    const examined: Examined = {
      count: acknowledged,
      unit: 'elements',
      ifNone: 'no add succeeded, so there is nothing to check',
    };
    if (this.#findings.count > 0)
      return this.#findings.result({ checker: NAME, scope: added, stats, examined });
    const [unknownReason] = this.#unknownReasons;
    if (unknownReason !== undefined) {
      const more =
        this.#unknownReasons.length > 1
          ? `, and so on for ${this.#unknownReasons.length} of ${counted(sets, 'set')}`
          : '';
      return withExamined({ ...unknownResult(NAME, `${unknownReason}${more}`), stats }, examined);
    }
    const open = attempted - acknowledged;
    const also =
      open === 0 ? '' : `, and ${recovered} of ${counted(open, 'element')} whose add had an unknown outcome`;
    const summary = `${added}: the final read shows all of them${also}`;
    return validResult({ checker: NAME, summary, stats, examined });
  }
}
