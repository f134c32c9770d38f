/** Explains a mutual exclusion violation: which processes held the lock, and over what minimum intervals. */

import { type Anomaly, type History, NONE } from '../../src/index.ts';
import { inOrder, keyPrefix, timesOf } from '../lib/describe-op.ts';
import { outOfRange } from '../lib/mismatch.ts';
import { listed } from '../lib/wording.ts';
import type { Hold } from './holds.ts';

/** Maximum processes named in the message. */
const NAMED_MAX = 4;

export interface Overlap {
  readonly history: History;
  /** In start order; the last hold exceeds the limit. */
  readonly overlap: readonly Hold[];
  readonly permits: number;
}

export function explainOverlap({ history, overlap, permits }: Overlap): Omit<Anomaly, 'type'> {
  const last = overlap.at(-1)!;
  const key = history.keyAt(last.acquire);
  const at = timesOf(
    history,
    overlap.flatMap(({ from, release }) => (release === NONE ? [from] : [from, release])),
  );
  const steps = overlap.map((hold) => {
    const who = `process ${history.processAt(hold.acquire)}`;
    const got = `${who} had acquired it by ${at(hold.from)} (operation ${hold.acquire})`;
    if (hold.release === NONE) return `${got} and still held it at ${at(last.from)}.`;
    return `${got} and asked to release it only at ${at(hold.release)} (operation ${hold.release}).`;
  });
  const holders = holdersOf(
    overlap.map(({ acquire }) => history.processAt(acquire) as number),
    at(last.from),
  );
  const releases = overlap.flatMap(({ release }) => (release === NONE ? [] : [release]));
  const allowed = permits === 1 ? 'one' : String(permits);
  return {
    message: `${keyPrefix(key)}${holders}, and only ${allowed} can hold it at a time`,
    mismatch: {
      ...outOfRange(`the number of holds of the lock at ${at(last.from)}`, { max: permits }, overlap.length),
      ...(releases.length > 0 && { ops: releases }),
    },
    steps: [...steps, `So at ${at(last.from)} it was held ${timesText(overlap.length)}.`],
    ops: inOrder(overlap.map(({ acquire }) => acquire)),
    ...(key === undefined ? {} : { key }),
    rulesOut: ['linearizable'],
    detail: {
      holders: overlap.length,
      permits,
      /** Each hold is certain from the completion of its acquire to the event `until`. */
      holds: overlap.map(({ acquire, until, release }) => ({
        acquire,
        until: release === NONE ? until - 1 : release,
      })),
    },
  };
}

/** `process 3 and process 4 both held the lock at 0.02 s`. */
function holdersOf(processes: readonly number[], time: string): string {
  const counts = new Map<number, number>();
  for (const process of processes) counts.set(process, (counts.get(process) ?? 0) + 1);
  if (counts.size === 1)
    return `process ${processes[0]} held the lock ${timesText(processes.length)} at ${time}`;
  const named = [...counts].map(([process, count]) =>
    count === 1 ? `process ${process}` : `process ${process} (${timesText(count)})`,
  );
  const more = named.length - NAMED_MAX;
  const names = more > 0 ? [...named.slice(0, NAMED_MAX), `${more} more`] : named;
  return `${listed(names)} ${processes.length === 2 ? 'both' : 'all'} held the lock at ${time}`;
}

function timesText(count: number): string {
  return count === 2 ? 'twice' : `${count} times`;
}
