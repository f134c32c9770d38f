/**
 * Splits the operations of a queue that put or take a list of elements into one operation for each element.
 */
import { History, NONE } from '../../core/history/history.ts';
import type { Op } from '../../core/history/op.ts';
import { highestProcess } from '../../formats/reused-processes.ts';
import type { LoadedHistory } from '../history-source.ts';
import { hasEvent } from './client-events.ts';

/**
 * The invocation that enqueued each element, if the history has lists and they are not elements themselves.
 */
function batchedElements(history: History): Map<string, number> | undefined {
  const hasList = ({ f, value }: Op) => (f === 'enqueue' || f === 'dequeue') && Array.isArray(value);
  if (!history.fs.includes('enqueue') || !hasEvent(history, hasList)) return undefined;
  const wholes = new Set<string>();
  const elements = new Map<string, number>();
  let enqueuesLists = false;
  for (const { index, type, f, value } of history) {
    if (type !== 'invoke' || f !== 'enqueue') continue;
    wholes.add(JSON.stringify(value));
    enqueuesLists ||= Array.isArray(value);
    for (const element of [value].flat()) {
      // The parts of a tuple, such as [producer, number], repeat.
      if (Array.isArray(value) && elements.has(JSON.stringify(element))) return undefined;
      elements.set(JSON.stringify(element), index);
    }
  }
  const regroups = ({ type, f, value }: Op) => {
    if (type !== 'ok' || f !== 'dequeue' || wholes.has(JSON.stringify(value))) return false;
    const taken = [value].flat();
    return (taken.length > 0 || !enqueuesLists) && taken.every((each) => elements.has(JSON.stringify(each)));
  };
  return hasEvent(history, regroups) ? elements : undefined;
}

/** The invocations of the batches whose own order shows that one element has overtaken another. */
function reorderedBatches(history: History, enqueues: ReadonlyMap<string, number>): Set<number> {
  const reordered = new Set<number>();
  const takes = new Map<string, { start: number; end: number; position: number }>();
  const elements = (index: number) => [history.valueAt(index)].flat().map((each) => JSON.stringify(each));
  for (const { index: end, type, f } of history) {
    if (type !== 'ok' || f !== 'dequeue') continue;
    const start = history.pairOf(end);
    let latestEnqueue = -1;
    for (const [position, element] of elements(end).entries()) {
      if (!takes.has(element)) takes.set(element, { start, end, position });
      const own = enqueues.get(element);
      if (own === undefined) continue;
      if (history.outcomeOf(own) === 'ok' && history.pairOf(own) < latestEnqueue) reordered.add(start);
      latestEnqueue = Math.max(latestEnqueue, own);
    }
  }
  for (const enqueue of new Set(enqueues.values())) {
    const positions = new Map<number, number>();
    let latestStart = -1;
    for (const { start, end, position } of elements(enqueue).flatMap((each) => takes.get(each) ?? [])) {
      if (end < latestStart) reordered.add(enqueue);
      if (position < (positions.get(start) ?? 0)) reordered.add(enqueue).add(start);
      positions.set(start, position);
      latestStart = Math.max(latestStart, start);
    }
  }
  return reordered;
}

export function withSplitBatches(subject: LoadedHistory): LoadedHistory {
  const { history } = subject;
  const enqueues = batchedElements(history);
  if (enqueues === undefined) return subject;
  const reordered = reorderedBatches(history, enqueues);
  const split = new History();
  const completions = new Map<number, Op[]>();
  let highest = highestProcess(history);
  let pending = 0;
  for (const op of history) {
    const { index, type, process, f } = op;
    if (process !== 'nemesis') pending += type === 'invoke' ? 1 : type === 'info' ? 0 : -1;
    if (type !== 'invoke' || process === 'nemesis' || (f !== 'enqueue' && f !== 'dequeue')) {
      for (const each of completions.get(index) ?? [op]) split.append(each);
      completions.delete(index);
      continue;
    }
    const end = history.pairOf(index) === NONE ? undefined : history.op(history.pairOf(index));
    const outcome = history.outcomeOf(index);
    const batch = [f === 'enqueue' ? op.value : outcome === 'ok' ? end!.value : null].flat();
    if (f === 'dequeue' && batch.length === 0) batch.push(null);
    // An indeterminate dequeue may have taken any number of elements, as a drain may.
    const name = f === 'dequeue' && outcome === 'info' ? 'drain' : f;
    // A history cannot order operations that share an interval. The order is kept where the interval does not
    // matter: nothing else is in flight, or the order within the batch is itself a reordering.
    const isAlone = pending === 1 && end?.index === index + 1;
    const isOrdered = outcome === 'ok' && (isAlone || reordered.has(index));
    const atEnd: Op[] = [];
    for (const [i, value] of batch.entries()) {
      const own = i === 0 || isOrdered ? process : ++highest;
      const invocation = { ...op, f: name, process: own, value: f === 'enqueue' ? value : null };
      if (isOrdered && f === 'enqueue') {
        // Every element is enqueued at the start, because a concurrent dequeue may already return it.
        split.append(invocation);
        if (i < batch.length - 1) split.append({ ...end!, value, timeNs: op.timeNs });
        else atEnd.push({ ...end!, value });
        continue;
      }
      if (i > 0 && isOrdered) atEnd.push({ ...invocation, timeNs: end!.timeNs });
      else split.append(invocation);
      if (end !== undefined) atEnd.push({ ...end, f: name, process: own, value });
    }
    if (end !== undefined) completions.set(end.index, atEnd);
  }
  const { positionOf: _, ...rest } = subject;
  const note = 'lists are batches: each element is checked, and numbered, as an operation of its own';
  return { ...rest, history: split, notes: [...subject.notes, note] };
}
