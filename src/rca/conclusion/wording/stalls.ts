/** The stalls of single threads in plain words. */
import { type StallHit, stallHitsOf } from '../../../core/faults/thread-stall.ts';
import type { ConclusionInput, FaultFact } from '../facts.ts';
import { counted, duration, listed, moment } from './phrases.ts';

const CALLERS_IN_SENTENCE = 2;
const STALLS_TOLD_MAX = 2;
const FUNCTIONS_LISTED_MAX = 4;

/** Omits the path of a Go package. */
function shortName(name: string): string {
  return String(name).replace(/^[\w./-]*\//, '');
}

/** `before fsync in wal.(*WAL).sync (called from wal.(*WAL).Save)` */
export function stallSiteText({ when, call, stack }: StallHit, callersMax = Infinity): string {
  const [own, ...callers] = stack.map(shortName);
  const shown = callers.slice(0, callersMax);
  const from = shown.length === 0 ? '' : ` (called from ${shown.join(' ← ')})`;
  return `${when} ${call}${own === undefined ? '' : ` in ${own}`}${from}`;
}

export function stallCrashText({ node, crash }: StallHit): string {
  if (crash === undefined) return '';
  return `, and ${node} ${crash === 'power' ? 'lost power' : 'was killed'} before it continued`;
}

function hitText(hit: StallHit, when: string): string {
  const site = stallSiteText(hit, CALLERS_IN_SENTENCE);
  const stall = `a thread of ${hit.node} was stalled for ${duration(hit.lastedMs)}`;
  return `${stall} ${site} ${when}${stallCrashText(hit)}`;
}

/** The time of the fact is that of the first stall. */
export function stallText({ record }: FaultFact, when: string): string | undefined {
  const [hit, ...others] = stallHitsOf(record);
  const more = others.length === 0 ? '' : `, followed by ${counted(others.length, 'other stall')}`;
  return hit && hitText(hit, when) + more;
}

/**
 * For a conclusion that tells a mechanism, which knows nothing of threads. Before shrinking, most stalls have
 * no bearing on the failure, so they are omitted.
 */
export function remainingStallClauses({ faults, isShrunk, isMinimal }: ConclusionInput): string[] {
  const hits = faults.flatMap(stallHitsOf);
  if (hits.length <= STALLS_TOLD_MAX) return hits.map((hit) => hitText(hit, `at ${moment(hit.atMs)}`));
  const functions = [...new Set(hits.flatMap(({ stack }) => stack.slice(0, 1).map(shortName)))];
  if (!(isShrunk || isMinimal) || functions.length === 0 || functions.length > FUNCTIONS_LISTED_MAX)
    return [];
  return [`the shrunk run has ${hits.length} stalls of threads, in ${listed(functions)}`];
}
