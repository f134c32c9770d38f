/**
 * Reference implementation: finds invalid reads from the definitions, recomputing everything for each read.
 * Slow, but simple enough to trust.
 */
import type { History } from '../../../src/index.ts';

interface Change {
  readonly index: number;
  readonly value: number | undefined;
  readonly over: readonly number[];
  readonly endNs: number;
}

interface Read {
  readonly index: number;
  readonly completion: number;
  readonly beginNs: number;
  readonly endNs: number;
  readonly values: readonly number[];
}

function readsOf(history: History): Read[] {
  return [...history].flatMap(({ index, type, f, timeNs }): Read[] => {
    if (type !== 'invoke' || f !== 'read' || history.outcomeOf(index) !== 'ok') return [];
    const completion = history.pairOf(index);
    const values = history.valueAt(completion) as number[];
    return [{ index, completion, beginNs: timeNs, endNs: history.timeNsAt(completion), values }];
  });
}

function changesOf(history: History): Change[] {
  return [...history].flatMap(({ index, type, f, value }): Change[] => {
    const outcome = history.outcomeOf(index);
    if (type !== 'invoke' || f === 'read' || outcome === 'fail') return [];
    const { value: written, over } = value as { value?: number; over: number[] };
    const endNs = outcome === 'ok' ? history.timeNsAt(history.pairOf(index)) : Number.POSITIVE_INFINITY;
    return [{ index, value: written, over, endNs }];
  });
}

/** Everything that the change supersedes: what its client had read, transitively. */
function below(change: Change, changes: readonly Change[]): Set<number> {
  const values = new Set<number>();
  const add = ({ over }: Change) => {
    for (const value of over) {
      if (values.has(value)) continue;
      const writer = changes.find((each) => each.value === value);
      values.add(value);
      if (writer !== undefined) add(writer);
    }
  };
  add(change);
  return values;
}

/** Invocations of the reads that contradict the rest of the history. */
export function wrongReads(history: History, convergenceNs: number): Set<number> {
  const [changes, reads] = [changesOf(history), readsOf(history)];
  const wrong = new Set<number>();
  /** By read: values that it would have had to return, had they not been superseded. */
  const replaced = new Map<Read, readonly number[]>();
  for (const read of reads) {
    const isPast = (completion: { readonly endNs: number; readonly completion?: number }) =>
      completion.endNs + convergenceNs <= read.beginNs;
    const earlier = reads.filter((other) => other.completion < read.index && isPast(other));
    const known = changes.filter(
      (change) =>
        (history.pairOf(change.index) < read.index && isPast(change)) ||
        earlier.some(({ values }) => change.value !== undefined && values.includes(change.value)),
    );
    const dead = new Set(known.flatMap((change) => [...below(change, changes)]));
    for (const value of earlier.flatMap((other) => replaced.get(other) ?? [])) {
      dead.add(value);
      for (const each of below(changes.find((change) => change.value === value)!, changes)) dead.add(each);
    }
    const isObserved = (value: number | undefined) => value !== undefined && read.values.includes(value);
    const lacking = known.flatMap(({ value }) =>
      value === undefined || dead.has(value) || isObserved(value) ? [] : value,
    );
    const begun = changes.filter(({ index }) => index < read.completion);
    const isReplaced = (value: number): boolean =>
      begun.some(
        (change) =>
          change.over.includes(value) &&
          (change.value === undefined || isObserved(change.value) || isReplaced(change.value)),
      );
    const writers = read.values.map((value) => begun.find((change) => change.value === value));
    const isWrong =
      new Set(read.values).size < read.values.length ||
      writers.includes(undefined) ||
      read.values.some((value) => dead.has(value)) ||
      writers.some((writer) => read.values.some((value) => below(writer!, changes).has(value))) ||
      lacking.some((value) => !isReplaced(value));
    if (isWrong) wrong.add(read.index);
    replaced.set(read, lacking.filter(isReplaced));
  }
  return wrong;
}
