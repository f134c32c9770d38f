/** Recognizes an acknowledged write that the nodes did not store, and the timestamps behind that. */
import { isFaultOfKind } from '../../../core/faults/fault-kind.ts';
import { type Call, isApplied } from './calls.ts';
import { cited, firstOf, nameOf, replyOf, type Sentences, siteOf } from './phrases.ts';
import type { Recording, Request } from './recording.ts';
import { mayBeMissed, type Suspect } from './suspects.ts';

/** Milliseconds since 1970. */
const TIMESTAMP = /\b1\d{12}\b/g;

/** Under a clock fault, a write got a lower timestamp than one that had completed before it. */
export function invertedTimestamps(suspect: Suspect): Sentences {
  const { run, request } = suspect;
  if (!mayBeMissed(suspect) || !run.faults.some((fault) => isFaultOfKind(fault, 'clock'))) return null;
  const own = stampOf(run, request);
  if (own === undefined) return null;
  const earlier = run.requests.filter(
    ({ isRead, key, responded }) => !isRead && key === request.key && responded < request.received,
  );
  return firstOf(earlier.toReversed(), (other) => {
    const stamp = stampOf(run, other);
    if (stamp === undefined || stamp.ms <= own.ms) return null;
    return [
      `${stamp.call.node} gave ${nameOf(other)} the timestamp ${stamp.ms}${siteOf(run, stamp.call)}, ` +
        `and ${own.call.node} gave the later ${nameOf(request)} a timestamp that is ` +
        `${stamp.ms - own.ms} ms lower${siteOf(run, own.call)}.`,
      ...(isUnstored(suspect) ? [unstoredText(request)] : []),
    ];
  });
}

/** The first timestamp that the request's own node sent or wrote, and that no node had used before. */
function stampOf(run: Recording, request: Request): { readonly call: Call; readonly ms: number } | undefined {
  for (const call of request.calls.filter(({ node }) => node === request.node)) {
    const isNew = (stamp: string) =>
      !run.calls.some(({ sent, data, reply }) => sent < call.sent && `${data} ${reply}`.includes(stamp));
    const stamp = call.data.match(TIMESTAMP)?.find(isNew);
    if (stamp !== undefined) return { call, ms: Number(stamp) };
  }
  return undefined;
}

/** No node wrote to a file, although other requests of this kind made the nodes do so. */
function isUnstored({ run, request, observer }: Suspect): boolean {
  const isOfKind = (call: Call) =>
    call.protocol === 'file' && isApplied(call) && run.requestOf(call)?.f === request.f;
  const isSince = ({ order }: { readonly order: number }) =>
    order > request.received && order < observer.responded;
  return run.calls.some(isOfKind) && !run.fileWrites.some(isSince);
}

function unstoredText(request: Request): string {
  return `${request.node} acknowledged ${nameOf(request)}, but no node wrote it to disk.`;
}

export function discardedWrite(suspect: Suspect): Sentences {
  const { run, request } = suspect;
  if (!mayBeMissed(suspect) || !isUnstored(suspect)) return null;
  const last = request.calls.findLast(
    ({ node, confirmed, reply }) => node === request.node && confirmed < request.responded && reply !== '',
  );
  return [
    ...(last ? [`${last.node} got ${replyOf(last)} from ${cited(run, last)}.`] : []),
    unstoredText(request),
  ];
}
