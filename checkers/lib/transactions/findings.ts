/**
 * Collects transactional anomalies and evaluates them against the requested consistency models. An anomaly
 * makes the history invalid only if one of those models forbids it; otherwise it is just mentioned.
 */

import {
  type Anomaly,
  type AnomalyTable,
  bySeverity,
  type CheckResult,
  type Examined,
  sameTraits,
  TRAITS,
  type Verdict,
  withExamined,
} from '../../../src/index.ts';
import { counted, listed } from '../wording.ts';
import { CYCLE_DOCS } from './anomaly-types.ts';
import { anomaliesRuledOut, boundaryOf } from './consistency-models.ts';

/** The anomalies that several transactional checkers report. */
export const TRANSACTION_TRAITS: AnomalyTable = {
  ...sameTraits(CYCLE_DOCS, TRAITS.inconsistent),
  G1a: TRAITS.inconsistent,
  G1b: TRAITS.inconsistent,
  'future-read': TRAITS.inconsistent,
  'garbage-read': TRAITS.inconsistent,
  internal: TRAITS.inconsistent,
  'lost-update': TRAITS.lost,
  'duplicate-elements': TRAITS.duplicated,
};

/** Further anomalies of one type are counted but not explained. */
const EXPLAINED_MAX = 8;

export class Findings {
  readonly #byType = new Map<string, { count: number; readonly explained: Anomaly[] }>();
  /** The types for which a search ran out of steps. They matter only if a requested model forbids them. */
  readonly undecided = new Set<string>();

  /** `explain` is called for the first few of each type; add the simplest ones first. */
  add(type: string, explain: () => Anomaly): void {
    let found = this.#byType.get(type);
    if (found === undefined) {
      found = { count: 0, explained: [] };
      this.#byType.set(type, found);
    }
    if (found.count++ < EXPLAINED_MAX) found.explained.push(explain());
  }

  types(): string[] {
    return [...this.#byType.keys()];
  }

  countOf(type: string): number {
    return this.#byType.get(type)?.count ?? 0;
  }

  explained(type: string): readonly Anomaly[] {
    return this.#byType.get(type)?.explained ?? [];
  }
}

export interface AnalysisInput {
  readonly checker: string;
  readonly findings: Findings;
  /** Consistency models that must hold. */
  readonly models: readonly string[];
  /** Why some keys could not be checked; no final period. */
  readonly ambiguity: string | undefined;
  readonly examined: Examined & { readonly ifNone: string };
  readonly txnCount: number;
  readonly stats: Readonly<Record<string, unknown>>;
}

export function conclude(input: AnalysisInput): CheckResult {
  const { checker, findings, models } = input;
  const ruledOut = anomaliesRuledOut(models);
  const undecided = [...findings.undecided].filter((type) => ruledOut.has(type));
  const unknownReasons = [
    ...(input.ambiguity === undefined ? [] : [input.ambiguity]),
    ...(undecided.length === 0 ? [] : [`the search for ${listed(undecided)} ran out of steps`]),
  ];
  const types = findings.types();
  const forbidden = types.filter((type) => ruledOut.has(type));
  const deciding = bySeverity(
    forbidden.map((type) => ({ type, ...TRAITS.inconsistent, ...TRANSACTION_TRAITS[type] })),
  ).map(({ type }) => type);
  const allowed = types.filter((type) => !ruledOut.has(type));
  const valid: Verdict = deciding.length > 0 ? false : unknownReasons.length > 0 ? 'unknown' : true;
  const result: CheckResult = {
    checker,
    valid,
    summary: summaryOf(input, { valid, deciding, allowed, unknownReasons }),
    anomalies: deciding.flatMap((type) => findings.explained(type)),
    stats: {
      transactions: input.txnCount,
      ...input.stats,
      consistencyModels: models,
      anomalyCounts: countsOf(findings, deciding),
      ...boundaryOf(types),
      allowedAnomalies: allowed.map((type) => ({
        type,
        count: findings.countOf(type),
        message: findings.explained(type)[0]!.message,
        ops: findings.explained(type)[0]!.ops,
      })),
    },
  };
  const ifNone = summaryOf(input, {
    valid: 'unknown',
    deciding,
    allowed,
    unknownReasons: [input.examined.ifNone],
  });
  // An ambiguous key yields no dependencies, so the ambiguity is the cause to report.
  return valid === 'unknown' ? result : withExamined(result, { ...input.examined, ifNone });
}

function countsOf(findings: Findings, types: readonly string[]): Record<string, number> {
  return Object.fromEntries(types.map((type) => [type, findings.countOf(type)]));
}

interface Conclusion {
  readonly valid: Verdict;
  readonly deciding: readonly string[];
  readonly allowed: readonly string[];
  readonly unknownReasons: readonly string[];
}

function summaryOf(input: AnalysisInput, { valid, deciding, allowed, unknownReasons }: Conclusion): string {
  const { findings, models, txnCount } = input;
  const described = (types: readonly string[]) =>
    listed(types.map((type) => `${type} (${findings.countOf(type)})`));
  const all = counted(txnCount, 'transaction');
  if (valid === false) {
    const { not } = boundaryOf(deciding);
    return `${all} with ${described(deciding)}: not ${not.join(', and not ')}`;
  }
  const besides = allowed.length === 0 ? '' : `; ${described(allowed)} found, which is allowed`;
  if (valid === 'unknown') return `${listed(unknownReasons)}${besides}`;
  return `${all} show nothing that ${listed(models)} rules out${besides}`;
}
