/** Orders events by their timestamps, without inventing an order between events that have the same time. */
import type { OpType } from '../core/history/op.ts';

export interface TimedEvent {
  readonly type: OpType;
  process: number | 'nemesis';
  readonly time: number;
}

/**
 * Sorts the events; those of one process with the same time must already be in order. At equal times,
 * invocations come first, so operations that touch are concurrent. If a process completes and invokes at the
 * same time, that cannot hold for both operations. One such process per instant keeps its order; any other
 * continues under a new number from `freshProcess`.
 */
export function inTimeOrder<Event extends TimedEvent>(
  events: Event[],
  freshProcess: (previous: number) => number,
): Event[] {
  events.sort((a, b) => a.time - b.time);
  const renumbered = new Map<TimedEvent['process'], number>();
  const ordered: Event[] = [];
  for (let from = 0, to = 0; from < events.length; from = to) {
    while (to < events.length && events[to]!.time === events[from]!.time) to++;
    const completed = new Set<TimedEvent['process']>();
    const [first, middle, last]: [Event[], Event[], Event[]] = [[], [], []];
    const instant = events.slice(from, to);
    const kept = firstTouching(instant);
    for (const event of instant) {
      const { process, type } = event;
      const keepsOrder = process === kept || process === 'nemesis';
      if (type !== 'invoke') completed.add(process);
      else if (!keepsOrder && completed.has(process)) renumbered.set(process, freshProcess(process));
      event.process = renumbered.get(process) ?? process;
      (keepsOrder ? middle : type === 'invoke' ? first : last).push(event);
    }
    for (const part of [first, middle, last]) for (const event of part) ordered.push(event);
  }
  return ordered;
}

function firstTouching(instant: readonly TimedEvent[]): TimedEvent['process'] | undefined {
  const completed = new Set<TimedEvent['process']>();
  for (const { process, type } of instant) {
    if (process === 'nemesis') continue;
    if (type !== 'invoke') completed.add(process);
    else if (completed.has(process)) return process;
  }
  return undefined;
}

/**
 * The clients that start a call before their previous one has returned. If two calls of such a client touch,
 * the second need not have waited for the first. The calls must be sorted by their starts.
 */
export function pipeliningClients(
  calls: readonly (readonly [invocation: TimedEvent, completion: TimedEvent | undefined])[],
): Set<TimedEvent['process']> {
  const ends = new Map<TimedEvent['process'], number>();
  const pipelining = new Set<TimedEvent['process']>();
  for (const [{ process, time }, completion] of calls) {
    if (time < (ends.get(process) ?? time)) pipelining.add(process);
    // Recorders give a call with an unknown outcome the end of the whole test.
    if (completion !== undefined && completion.type !== 'info') ends.set(process, completion.time);
  }
  return pipelining;
}

/** Renumbers a process that an earlier file also has: each file may count its clients from 0. */
export function separateFiles(
  events: readonly (TimedEvent & { readonly file?: number })[],
  freshProcess: () => number,
): void {
  const owners = new Map<number, number | undefined>();
  const renumbered = new Map<string, number>();
  for (const event of events) {
    const { process, file } = event;
    if (process === 'nemesis') continue;
    if (!owners.has(process)) owners.set(process, file);
    if (owners.get(process) === file) continue;
    const name = `${file} ${process}`;
    event.process = renumbered.get(name) ?? freshProcess();
    renumbered.set(name, event.process);
  }
}
