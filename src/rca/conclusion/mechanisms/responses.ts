/** Recognizes a response that contradicts what became of the request's write. */
import {
  appliedAt,
  type Call,
  decidingCall,
  isApplied,
  isSameStatement,
  mayHaveApplied,
  NEVER,
} from './calls.ts';
import {
  cited,
  crashText,
  during,
  failureOf,
  firstOf,
  later,
  nameOf,
  outage,
  replyOf,
  type Sentences,
} from './phrases.ts';
import { isObserved, mayBeMissed, type Suspect } from './suspects.ts';

/** A request was acknowledged although one of its writes had failed, or was still pending. */
export function unconfirmedWrite(suspect: Suspect): Sentences {
  const { run, request, observer, trail } = suspect;
  if (!mayBeMissed(suspect)) return null;
  const { node, responded } = request;
  const isDone = (call: Call) => appliedAt(call) < observer.received;
  if (trail.some((call) => isDone(call) && isObserved(suspect, call))) return null;
  const unfinished = request.calls.filter(
    (call) =>
      call.kind === 'write' &&
      call.node === node &&
      (call.protocol === 'file'
        ? call.isRejected
        : isObserved(suspect, call) || call.peer === observer.node || !trail.some(isDone)) &&
      !trail.some(
        (other) =>
          isDone(other) &&
          isSameStatement(other, call) &&
          (call.protocol !== 'file' || other.sent > call.sent),
      ),
  );
  const acknowledged = `${node} acknowledged ${nameOf(request)}`;
  return firstOf(unfinished, (call) => {
    const end = decidingCall(call);
    const statement = cited(run, call);
    const crash = run.crashOf(node, responded, Math.min(end.received, observer.received));
    if (call.isVoid)
      return [`${acknowledged} although its ${statement} had no effect: the reply was ${replyOf(call)}.`];
    if (Math.min(end.confirmed, end.closing?.order ?? NEVER) < responded) {
      const error = trail.find(
        (each) =>
          each.isRejected &&
          each.kind !== 'commit' &&
          each !== call &&
          each.transaction &&
          each.transaction === call.transaction,
      );
      const restart = call.protocol === 'file' && run.crashOf(node, responded, observer.received);
      return [
        `${acknowledged} although its ${statement} ${failureOf(run, call, responded)}.`,
        ...(error
          ? [`In the same transaction, ${cited(run, error)} had failed with ${replyOf(error)}.`]
          : []),
        ...(restart ? [`${crashText(run, restart)}.`] : []),
      ];
    }
    const fate = isApplied(call)
      ? `took effect only ${later(run, responded, appliedAt(call))}${during(run, call, appliedAt(call))}`
      : failureOf(run, call, observer.responded);
    return [
      `${acknowledged} before ${call.peer} had confirmed ${end.kind === 'commit' ? 'the commit of ' : ''}${statement}.`,
      `That write ${fate}${crash ? `, and ${crashText(run, crash)}` : ''}.`,
    ];
  });
}

/** A request was reported as failed, but its write took effect. */
export function failedButApplied(suspect: Suspect): Sentences {
  const { run, request, attempts, trail, symptom } = suspect;
  if (symptom === 'missing' || symptom === 'partial' || attempts.some(({ outcome }) => outcome !== 'fail'))
    return null;
  const writes = trail.filter(
    (call) => mayHaveApplied(call) && (symptom === 'extra' || isObserved(suspect, call)),
  );
  const write = writes.find((call) => decidingCall(call).confirmed > request.responded);
  if (write === undefined || request.responded === NEVER) return null;
  return [
    `${write.node}'s ${cited(run, write)} ${failureOf(run, write, request.responded)}.`,
    `${request.node} reported ${nameOf(request)} as failed, ` +
      `but ${write.peer} ${isApplied(write) ? 'executed' : 'received'} the write.`,
  ];
}

/** A request was acknowledged without any write, and the observer read from another node. */
export function skippedWrite(suspect: Suspect): Sentences {
  const { run, request, attempts, observer, trail } = suspect;
  const { node, received, responded, index } = request;
  const store = observer.calls.findLast(({ kind, protocol }) => kind === 'read' && protocol !== 'file')?.peer;
  if (!mayBeMissed(suspect) || store === undefined) return null;
  if (trail.some((call) => appliedAt(call) < observer.received && isObserved(suspect, call))) return null;
  // A batch may have carried the data.
  const mayStore = (call: Call) =>
    call.protocol === 'other'
      ? call.received !== NEVER && call.text === call.data
      : mayHaveApplied(call) || (call.mayAlsoWrite && call.received !== NEVER && !call.isRejected);
  const meanwhile = run.callsOf(node, received, responded);
  if (meanwhile.some((call) => mayStore(call) && (call.operation === index || call.operation === undefined)))
    return null;
  const hasFailed = (call: Call) =>
    call.isRejected ||
    (call.confirmed === NEVER &&
      !call.isFarewell &&
      (call.kind !== 'other' || call.closing?.error !== undefined));
  const failure = (call: Call, until: number) =>
    call.protocol === 'other'
      ? `connection to ${call.peer} failed${outage(run, call)}`
      : `${cited(run, call)} ${failureOf(run, call, until)}`;
  const acknowledged = `${node} acknowledged ${nameOf(request)}`;
  const own = request.calls.find((call) => call.sent < responded && hasFailed(call));
  if (own !== undefined) return [`${acknowledged} without a write, although its ${failure(own, responded)}.`];
  if (meanwhile.some(mayStore)) return null;
  const check = request.calls.findLast((call) => call.kind === 'read' || call.isVoid);
  const skipped = `without a write${check ? `, after it got ${replyOf(check)} from ${cited(run, check)}` : ''}`;
  const earlier = attempts
    .filter((each) => each.received < received)
    .flatMap(({ calls }) => calls)
    .find(hasFailed);
  if (earlier !== undefined)
    return [
      `In the first attempt at ${nameOf(request)}, ${earlier.node}'s ${failure(earlier, observer.responded)}.`,
      `${node} acknowledged the client's retry ${skipped}.`,
    ];
  const flush = run
    .callsOf(node, responded, NEVER)
    .find(
      (call) =>
        call.peer === store && call.operation === undefined && (call.kind === 'write' || hasFailed(call)),
    );
  if (flush === undefined || check !== undefined) return [`${acknowledged} ${skipped}.`];
  if (appliedAt(flush) < observer.received) return null;
  const fate = isApplied(flush)
    ? `${cited(run, flush)} took effect only ${later(run, responded, appliedAt(flush))}`
    : failure(flush, NEVER);
  return [`${acknowledged} before writing it to ${store}.`, `In the background, its next ${fate}.`];
}
