/** Adds a fault that shrinking has confirmed as necessary, if the mechanism does not mention it. */
import type { FaultRecord } from '../../../core/faults/faults.ts';
import { moment } from '../wording/phrases.ts';

const CRASH = /was killed|lost power|was stopped|a restart/;
/** For each nemesis: the name of its fault, and the words with which a mechanism refers to it. */
const FAULTS: ReadonlyMap<string, readonly [string, RegExp]> = new Map([
  ['kill', ['kill of', CRASH]],
  ['power', ['power failure of', CRASH]],
  // The record of a crash point has the time at which it was armed, not that of the crash.
  ['crash-point', ['crash point set on', CRASH]],
  ['restart', ['restart of', CRASH]],
  ['pause', ['pause of', /a pause of/]],
  ['partition', ['partition of', /a partition/]],
  ['reset', ['connection reset on', /connection (was )?reset/]],
  ['packet', ['packet delay or loss on', /packet delay/]],
  ['drop', ['packet loss on', /packet loss/]],
  ['disk-full', ['full disk on', /ENOSPC/]],
  ['disk-error', ['disk error on', /EIO/]],
]);

export function withNeededFault(
  sentences: readonly string[],
  faults: readonly FaultRecord[],
): readonly string[] {
  const text = sentences.join(' ');
  const fault = faults.find(
    ({ nemesis, effectCount }) => effectCount > 0 && !FAULTS.get(nemesis)?.[1].test(text),
  );
  if (fault === undefined) return sentences;
  const name = FAULTS.get(fault.nemesis)?.[0] ?? `${fault.nemesis} fault on`;
  const needs = `failure needs the ${name} ${fault.nodes.join(', ') || 'the cluster'} at ${moment(fault.atMs)}`;
  const [first = '', second] = sentences;
  return [first, second === undefined ? `The ${needs}.` : `${second.slice(0, -1)}; the ${needs}.`];
}
