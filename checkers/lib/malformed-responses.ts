/**
 * Keeps a malformed response from hiding an anomaly in other operations. A checker that cannot read a history
 * runs again on a copy in which the operations with malformed responses are indeterminate: such a write may
 * have taken effect, and such a dequeue may have taken a value. The copy can prove an anomaly, but never that
 * the history is valid.
 */
import { type CheckContext, type CheckResult, History, type Key, type NewOp } from '../../src/index.ts';
import { type ClientOp, eachClientOp } from './client-ops.ts';
import { formatValue, malformed, withSkippedResponses } from './findings.ts';

/** A successful operation. */
export interface Response extends ClientOp {
  readonly history: History;
  readonly f: string;
  /** The values of the invocation and of the completion. */
  readonly request: unknown;
  readonly value: unknown;
}

export type IsMalformed = (response: Response) => boolean;

/** The operations whose responses were malformed, for rules that depend on what they may have returned. */
export class Skipped {
  readonly #history: History;
  readonly #indices: ReadonlySet<number>;
  /** By key and function: the last invocation. */
  readonly #last = new Map<Key | undefined, Map<string, number>>();

  /** Takes invocation indices in ascending order. */
  constructor(history: History, indices: readonly number[]) {
    this.#history = history;
    this.#indices = new Set(indices);
    for (const index of indices) {
      const key = history.keyAt(index);
      const byF = this.#last.get(key) ?? new Map<string, number>();
      this.#last.set(key, byF.set(history.fAt(index), index));
    }
  }

  has(index: number): boolean {
    return this.#indices.has(index);
  }

  hasKey(key: Key | undefined): boolean {
    return this.#last.has(key);
  }

  hasFunction(f: string): boolean {
    return [...this.#last.values()].some((byF) => byF.has(f));
  }

  /** Whether a later read of the same kind and key was skipped, so that this read is not the final one. */
  follows(read: number): boolean {
    const last = this.#last.get(this.#history.keyAt(read))?.get(this.#history.fAt(read));
    return last !== undefined && last > read;
  }
}

/** Wraps a check that is unknown at the first malformed response. Other histories are scanned only once. */
export function skippingMalformed(
  isMalformed: IsMalformed,
  check: (history: History, context: CheckContext, skipped: Skipped) => CheckResult,
): (history: History, context: CheckContext) => CheckResult {
  return (history, context) => {
    const result = check(history, context, new Skipped(history, []));
    if (result.valid !== 'unknown') return result;
    const indices = malformedIn(history, isMalformed);
    const [first] = indices;
    if (first === undefined) return result;
    const skipped = new Skipped(history, indices);
    const wellFormed = History.of(asIndeterminate(history, skipped));
    wellFormed.accesses = history.accesses;
    const rest = check(wellFormed, context, skipped);
    if (rest.valid !== false) return result;
    const returned = `returned ${formatValue(history.valueAt(history.pairOf(first)))}`;
    return withSkippedResponses(rest, malformed({ index: first, f: history.fAt(first) }, returned));
  };
}

function malformedIn(history: History, isMalformed: IsMalformed): number[] {
  const indices: number[] = [];
  eachClientOp(history, (op) => {
    if (op.outcome !== 'ok') return;
    const { index, completion } = op;
    const [request, value] = [history.valueAt(index), history.valueAt(completion)];
    if (isMalformed({ ...op, history, f: history.fAt(index), request, value })) indices.push(index);
  });
  return indices;
}

/** Every event keeps its index, so witnesses apply to the original history. */
function* asIndeterminate(history: History, skipped: Skipped): Generator<NewOp> {
  for (const op of history) {
    const invocation = history.pairOf(op.index);
    const isSkipped = op.type === 'ok' && skipped.has(invocation);
    yield isSkipped ? { ...op, type: 'info', value: history.valueAt(invocation) } : op;
  }
}
