/**
 * Collects anomalies during a scan. The first few of each type are explained and the rest only counted, so a
 * million violations still give a readable report.
 */
import {
  type Anomaly,
  type AnomalyTable,
  bySeverity,
  type CheckResult,
  type Examined,
  TRAITS,
  warning,
  withExamined,
  withWarnings,
} from '../../src/index.ts';
import { counted } from './wording.ts';

/** Number of anomalies explained per type. */
export const EXPLAINED_MAX = 8;

export interface ResultParts {
  readonly checker: string;
  readonly scope: string;
  readonly stats: object;
  readonly examined: Examined;
}

export class Findings {
  readonly #counts = new Map<string, number>();
  readonly #anomalies: Anomaly[] = [];
  /** Types whose count is only a lower bound. */
  readonly #lowerBounds = new Set<string>();
  readonly #undecidable: readonly string[];
  readonly #traits: AnomalyTable;

  /**
   * A checker whose anomalies differ in severity passes their `traits`, which order the result. Anomalies of
   * the `undecidable` types are dropped, because a skipped response may refute them.
   */
  constructor(traits: AnomalyTable = {}, undecidable: readonly string[] = []) {
    this.#traits = traits;
    this.#undecidable = undecidable;
  }

  /** Counts an anomaly; `explain` is called only if it will be shown. */
  add(type: string, explain: () => Omit<Anomaly, 'type'>): void {
    this.#add(type, 1, explain);
  }

  /** Counts anomalies that share one witness, because it proves how many there are but not which. */
  addAtLeast(type: string, count: number, explain: () => Omit<Anomaly, 'type'>): void {
    this.#lowerBounds.add(type);
    this.#add(type, count, explain);
  }

  #add(type: string, count: number, explain: () => Omit<Anomaly, 'type'>): void {
    if (this.#undecidable.includes(type)) return;
    const before = this.#counts.get(type) ?? 0;
    this.#counts.set(type, before + count);
    if (before < EXPLAINED_MAX) this.#anomalies.push({ type, ...explain() });
  }

  /** The explained anomalies: most severe first, then in order of discovery. */
  get anomalies(): readonly Anomaly[] {
    return this.#ranked(this.#anomalies);
  }

  #ranked<T extends Pick<Anomaly, 'type'>>(items: readonly T[]): T[] {
    const declared = items.map((item) => ({
      item,
      type: item.type,
      ...(this.#traits[item.type] ?? TRAITS.inconsistent),
    }));
    return bySeverity(declared).map(({ item }) => item);
  }

  get count(): number {
    let total = 0;
    for (const count of this.#counts.values()) total += count;
    return total;
  }

  /** How often each type was found, for `stats`. */
  counts(): Record<string, number> {
    return Object.fromEntries(this.#counts);
  }

  /** `2 wrong-total, 1 negative-balance`. */
  summary(): string {
    const types = this.#ranked([...this.#counts].map(([type, count]) => ({ type, count })));
    const atLeast = (type: string) => (this.#lowerBounds.has(type) ? 'at least ' : '');
    return types.map(({ type, count }) => `${atLeast(type)}${count} ${type}`).join(', ');
  }

  /** The result if anything was found: `41 reads: 2 wrong-total`. */
  result({ checker, scope, stats, examined }: ResultParts): CheckResult {
    const result: CheckResult = {
      checker,
      valid: false,
      summary: `${scope}: ${this.summary()}`,
      anomalies: this.anomalies,
      stats: {
        ...stats,
        anomalies: this.counts(),
        ...(this.#lowerBounds.size > 0 && { lowerBounds: [...this.#lowerBounds] }),
      },
    };
    return withExamined(result, examined);
  }
}

/** The result of a check that found no anomaly. It is valid only if the check examined something. */
export function validResult({
  checker,
  examined,
  ...parts
}: Omit<CheckResult, 'valid' | 'anomalies'> & { readonly examined: Examined }): CheckResult {
  return withExamined({ checker, valid: true, ...parts, anomalies: [] }, examined);
}

/** The result of a check that cannot start, because the history lacks the operations that it starts from. */
export function nothingExamined(checker: string, unit: string, ifNone: string): CheckResult {
  return withExamined(unknownResult(checker, ifNone), { count: 0, unit, ifNone });
}

/** An unknown verdict with this reason. */
export function unknownResult(checker: string, summary: string): CheckResult {
  return { checker, valid: 'unknown', summary, anomalies: [] };
}

/**
 * Qualifies the result of a check that has skipped malformed responses; `inputError` describes the first.
 * Anomalies in the other operations still count, but their absence proves nothing.
 */
export function withSkippedResponses(result: CheckResult, inputError: string | undefined): CheckResult {
  if (inputError === undefined) return result;
  if (result.valid !== false) return unknownResult(result.checker, inputError);
  return withWarnings(result, [
    warning('malformed-responses', { subject: result.checker, first: inputError }),
  ]);
}

/** `operation 7, a read, returned {"x":1}, which is not a list`: why a history cannot be checked. */
export function malformed(op: { readonly index: number; readonly f: string }, inputError: string): string {
  const article = /^[aeiou]/.test(op.f) ? 'an' : 'a';
  return `operation ${op.index}, ${article} ${op.f}, ${inputError}`;
}

/** A value for a message, truncated if long. */
export function formatValue(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length <= VALUE_CHARS_MAX
    ? text
    : `${text.slice(0, VALUE_CHARS_MAX)}… (${counted(text.length, 'character')})`;
}

const VALUE_CHARS_MAX = 120;
