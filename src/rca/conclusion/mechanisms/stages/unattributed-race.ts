/**
 * A lost update in a real run, where racing operations send reads that cannot be told apart. The calls alone
 * show it if no read between two writes returned anything new: whichever read the second write used, that
 * read missed the first write.
 */
import { MASK } from '../../../../core/credentials.ts';
import { appliedAt, type Call, isSameData, isSameStatement } from '../calls.ts';
import type { Diagnosis } from '../diagnosis.ts';
import { callEvent, diagnosis } from '../events.ts';
import { firstOf, type Journey } from '../journey.ts';

/** The diagnosis names no operations. */
export function unattributedRace({ run, observer, symptom }: Journey): Diagnosis | undefined {
  if (!run.wire?.hasOneClock || symptom === 'extra') return undefined;
  const requests = run.requests.filter(({ key }) => key === observer.key);
  const writers = requests.filter(({ isRead }) => !isRead);
  // An operation of another kind may write without reading.
  if (writers.some(({ f }) => f !== writers[0]!.f)) return undefined;
  if (!requests.some(({ index }) => run.wire!.uncertain.has(index))) return undefined;
  // The observer's own read may have been attributed to a concurrent request.
  const observed = requests
    .flatMap(({ isRead, calls }) => (isRead ? calls : []))
    .find(({ kind, sent }) => kind === 'read' && sent > observer.received && sent < observer.responded);
  if (observed === undefined) return undefined;
  const reads = run.calls.filter((call) => call.kind === 'read' && isSameData(call, observed));
  // With fewer reads, the writers may have made none.
  if (reads.length < requests.filter(({ outcome }) => outcome === 'ok').length) return undefined;
  const writes = writers
    .flatMap(({ calls, outcome }) => (outcome === 'ok' ? calls : []))
    .filter((call) => call.change === 'replaces' && !call.traits?.increments && isSameData(call, observed))
    .filter((call) => appliedAt(call) < observer.responded)
    .sort((a, b) => appliedAt(a) - appliedAt(b));
  const calls = firstOf([...writes.keys()].slice(1), (i) => racingCalls(writes[i - 1]!, writes[i]!, reads));
  const events = calls?.map((call) => ({ ...callEvent(run, call), operation: undefined }));
  return events && diagnosis(['retained', 'out-of-order'], undefined, events);
}

/** Both writes and a read before each, or undefined if one writer may have seen the other's write. */
function racingCalls(lost: Call, stale: Call, reads: readonly Call[]): Call[] | undefined {
  if (!isSameStatement(lost, stale) || lost.operation === stale.operation) return undefined;
  const [from, until] = [Math.min(lost.sent, stale.sent), Math.max(lost.sent, stale.sent)];
  const first = reads.findLast(({ node, confirmed }) => node === lost.node && confirmed < from);
  if (first === undefined || first.isDataCut || first.reply.includes(MASK)) return undefined;
  const earlier = reads.filter(({ confirmed }) => confirmed < until);
  if (earlier.some(({ answered, reply }) => answered > from && reply !== first.reply)) return undefined;
  const second = earlier.findLast(
    (read) =>
      read !== first && read.node === stale.node && read.confirmed < stale.sent && read.reply === first.reply,
  );
  return second && [stale, second, lost, first];
}
