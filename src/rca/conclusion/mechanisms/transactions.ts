/** Recognizes SQL that ran in the wrong transaction, which happens when requests share connections. */
import { appliedAt, isApplied, mayHaveApplied } from './calls.ts';
import { cited, firstOf, nameOf, type Sentences, siteOf, timeOf } from './phrases.ts';
import { isObserved, mayBeMissed, type Suspect } from './suspects.ts';

export function wrongTransaction(suspect: Suspect): Sentences {
  const { run, request, observer, trail, symptom } = suspect;
  const { node, index, outcome } = request;
  const calls = trail.filter(({ protocol, operation }) => protocol === 'sql' && operation === index);
  const writes = calls.filter((call) => call.kind === 'write' && !call.isVoid && !call.isRejected);
  const isVisible = writes.map((write) => appliedAt(write) < observer.responded);
  const isMissed = mayBeMissed(suspect) && isVisible.includes(false);
  const isPartial = symptom === 'partial' && isVisible.filter(Boolean).length === 1;
  return firstOf(writes, (write) => {
    const own = calls.findLast(({ kind, sent }) => sent < write.sent && /begin|commit|rollback/.test(kind));
    const { begin, end } = write.transaction ?? {};
    const isReconnected = own?.closing !== undefined && own.closing.order < write.sent;
    if (
      (isMissed || isPartial) &&
      own?.kind === 'begin' &&
      own.connection !== write.connection &&
      !isReconnected
    )
      return [
        `For ${nameOf(request)}, ${node} sent ${cited(run, own)} on one connection to ${write.peer}.`,
        `It sent ${cited(run, write)} on another connection, outside that transaction.`,
      ];
    const wasPending = write.sent < request.responded && appliedAt(write) > request.responded;
    if (isMissed && wasPending && begin !== undefined && begin.operation !== index) {
      const fate = mayHaveApplied(write) ? 'committed only later' : 'never committed';
      return [
        `${node} acknowledged ${nameOf(request)} after ${cited(run, write)}.`,
        `That connection was still in another request's transaction, ` +
          `begun at ${timeOf(run, begin.sent)}${siteOf(run, begin)}, which ${fate}.`,
      ];
    }
    const isUnwanted = isPartial || (symptom !== 'missing' && symptom !== 'partial' && outcome === 'fail');
    if (!isUnwanted || !end || end.operation === index || !isApplied(write) || !isObserved(suspect, write))
      return null;
    return [
      `For ${nameOf(request)}, ${node} ran ${cited(run, write)} and left the transaction open.`,
      `Another request used the same connection, and its ${cited(run, end)} committed that write.`,
    ];
  });
}
