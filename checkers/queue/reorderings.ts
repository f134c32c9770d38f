/**
 * Finds definite FIFO violations: a's enqueue completed before b's was invoked, and b was taken before a's
 * take was invoked (or a was never taken, and no indeterminate operation can have taken it). With distinct
 * values and no empty dequeues, a queue history is linearizable iff it has no such pair (Henzinger, Sezgin
 * and Vafeiadis, CONCUR 2013), so pairs can prove nothing more. Values enqueued or taken more than once are
 * skipped, because the copies are indistinguishable.
 *
 * Values are sorted by enqueue invocation; within any suffix, only the value taken first matters. Without
 * real-time order, only values with the same enqueuing process and the same dequeuing process are compared,
 * since process order still applies.
 */
import { type History, NONE } from '../../src/index.ts';
import { countsOf, endOf, type QueuePart } from '../lib/queues/queue-part.ts';

export interface Overtaking {
  readonly part: QueuePart;
  readonly overtaken: Transit;
  readonly overtaker: Transit;
}

/** A value's enqueue and take, as invocation indices. */
export interface Transit {
  readonly code: number;
  readonly enqueue: number;
  /** `NONE` if the value was never taken. */
  readonly take: number;
  /** Position in a drain's list. */
  readonly position: number;
}

export interface OvertakingsInput {
  readonly history: History;
  readonly part: QueuePart;
  readonly realtime: boolean;
}

/** Finds one violation per overtaken value. */
export function overtakings({ history, part, realtime }: OvertakingsInput): Overtaking[] {
  const all = transitsOf(part);
  const groups = realtime ? [all] : byProcesses(history, all);
  const leavesUnseen = !realtime || part.unknownDequeues.length + part.unknownDrains.length > 0;
  const scope = leavesUnseen ? groups.map((group) => group.filter(({ take }) => take !== NONE)) : groups;
  return scope.flatMap((group) => {
    const between = betweenOperations(history, group);
    const within = withinDrains(history, group);
    return [...between, ...within].map(([overtaken, overtaker]) => ({ part, overtaken, overtaker }));
  });
}

/** Values enqueued once and taken at most once, in enqueue order. */
function transitsOf(part: QueuePart): Transit[] {
  const { enqueues, enqueued, takes, taken, positions, elements } = part;
  const requested = countsOf(enqueued, part);
  const given = countsOf(taken, part);
  const takeOf = new Int32Array(elements.size).fill(NONE);
  taken.forEach((code, take) => {
    takeOf[code] = take;
  });
  return enqueues.flatMap((enqueue, i) => {
    const code = enqueued[i]!;
    if (requested[code]! > 1 || given[code]! > 1) return [];
    const take = takeOf[code]!;
    return [
      {
        code,
        enqueue,
        take: take === NONE ? NONE : takes[take]!,
        position: take === NONE ? 0 : positions[take]!,
      },
    ];
  });
}

function byProcesses(history: History, transits: readonly Transit[]): readonly (readonly Transit[])[] {
  const groups = new Map<string, Transit[]>();
  for (const transit of transits) {
    if (transit.take === NONE) continue;
    const name = `${history.processAt(transit.enqueue)} ${history.processAt(transit.take)}`;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [transit]);
    else group.push(transit);
  }
  return [...groups.values()];
}

type Pair = readonly [overtaken: Transit, overtaker: Transit];

function betweenOperations(history: History, transits: readonly Transit[]): Pair[] {
  const takenBy = (transit: Transit) =>
    transit.take === NONE ? Number.POSITIVE_INFINITY : history.pairOf(transit.take);
  // For each suffix, the value taken first.
  const first = transits.slice();
  for (let i = first.length - 2; i >= 0; i--) {
    if (takenBy(first[i + 1]!) < takenBy(first[i]!)) first[i] = first[i + 1]!;
  }
  const pairs: Pair[] = [];
  for (const transit of transits) {
    if (history.outcomeOf(transit.enqueue) !== 'ok') continue;
    const overtaker = first[positionAfter(transits, endOf(history, transit.enqueue))];
    if (overtaker === undefined || overtaker.take === NONE) continue;
    const begins = transit.take === NONE ? Number.POSITIVE_INFINITY : transit.take;
    if (takenBy(overtaker) < begins) pairs.push([transit, overtaker]);
  }
  return pairs;
}

/** The first position whose enqueue was invoked after that index. */
function positionAfter(transits: readonly Transit[], index: number): number {
  let low = 0;
  let high = transits.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (transits[middle]!.enqueue > index) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** A drain lists values in the order in which it took them. */
function withinDrains(history: History, transits: readonly Transit[]): Pair[] {
  const byDrain = new Map<number, Transit[]>();
  for (const transit of transits) {
    if (transit.take === NONE || history.fAt(transit.take) !== 'drain') continue;
    const list = byDrain.get(transit.take);
    if (list === undefined) byDrain.set(transit.take, [transit]);
    else list.push(transit);
  }
  return [...byDrain.values()].flatMap((list) => withinList(history, list));
}

function withinList(history: History, list: Transit[]): Pair[] {
  list.sort((a, b) => a.position - b.position);
  const pairs: Pair[] = [];
  // The value with the latest enqueue invocation so far.
  let latest = list[0]!;
  for (const transit of list) {
    const isIn = history.outcomeOf(transit.enqueue) === 'ok';
    if (isIn && history.pairOf(transit.enqueue) < latest.enqueue) pairs.push([transit, latest]);
    if (transit.enqueue > latest.enqueue) latest = transit;
  }
  return pairs;
}
