/** The stalls of single threads in plain words. */
import { type StallHit, stallHitsOf } from '../../../core/faults/thread-stall.ts';
import type { FaultFact } from '../facts.ts';
import { counted, duration } from './phrases.ts';

const CALLERS_IN_SENTENCE = 2;

/** `before fsync in wal.(*WAL).sync (called from wal.(*WAL).Save)`, without the paths of Go's packages. */
export function stallSiteText({ when, call, stack }: StallHit, callersMax = Infinity): string {
  const [own, ...callers] = stack.map((name) => String(name).replace(/^[\w./-]*\//, ''));
  const shown = callers.slice(0, callersMax);
  const from = shown.length === 0 ? '' : ` (called from ${shown.join(' ← ')})`;
  return `${when} ${call}${own === undefined ? '' : ` in ${own}`}${from}`;
}

export function stallCrashText({ node, crash }: StallHit): string {
  if (crash === undefined) return '';
  return `, and ${node} ${crash === 'power' ? 'lost power' : 'was killed'} before it continued`;
}

/** The time of the fact is that of the first stall. */
export function stallText({ record }: FaultFact, when: string): string | undefined {
  const [hit, ...others] = stallHitsOf(record);
  if (hit === undefined) return undefined;
  const site = stallSiteText(hit, CALLERS_IN_SENTENCE);
  const more = others.length === 0 ? '' : `, followed by ${counted(others.length, 'other stall')}`;
  const stall = `a thread of ${hit.node} was stalled for ${duration(hit.lastedMs)} ${site} ${when}`;
  return stall + stallCrashText(hit) + more;
}
