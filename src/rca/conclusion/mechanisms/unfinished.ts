/** Recognizes work that was left unfinished, and responses that contradict what became of a write. */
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
  quoted,
  replyOf,
  type Sentences,
  siteOf,
} from './phrases.ts';
import type { Recording } from './recording.ts';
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
    `${request.node} reported ${nameOf(request)} as failed, but ${write.peer} ${isApplied(write) ? 'executed' : 'received'} the write.`,
  ];
}

/** A request or a worker made one write, and did not get to make the next one. */
export function interruptedWork(suspect: Suspect): Sentences {
  const { run, request, trail, symptom } = suspect;
  const writes = trail.filter(mayHaveApplied);
  const effects = writes.filter((call) => isObserved(suspect, call));
  if (symptom === 'partial' ? effects.length !== 1 : symptom !== 'missing' || effects.length > 0) return null;
  const last = effects[0] ?? writes.findLast(({ change }) => change === 'takes') ?? writes.at(-1);
  if (last === undefined || (symptom === 'missing' && request.outcome !== 'ok')) return null;
  // If the observer read from memory, nothing shows that a further write was due.
  if (last.change !== 'takes' && !suspect.observer.calls.some(({ kind }) => kind === 'read')) return null;
  const owner = run.requestOf(last);
  const isRetried =
    owner !== undefined && owner !== request && suspect.attempts.includes(owner) && last.change !== 'takes';
  // A request that has queued its data and responded has done all of its work.
  if (
    symptom === 'missing' &&
    owner === request &&
    last.node === request.node &&
    last.sent < request.responded &&
    last.change !== 'takes'
  )
    return null;
  const interruption = interruptionAfter(suspect, last);
  if (interruption === undefined) return null;
  const check = request.calls.findLast(
    ({ kind, confirmed }) => (kind === 'read' || kind === 'write') && confirmed < request.responded,
  );
  if (isRetried && check !== undefined)
    return [
      `${last.node} ran ${cited(run, last)}, but ${interruption}.`,
      `The client's retry of ${nameOf(request)} got ${replyOf(check)} from ${check.text === last.text ? 'the first of these steps' : quoted(check)}, and was acknowledged without doing the work.`,
    ];
  const step =
    last.change === 'takes'
      ? `${last.node} took ${nameOf(request)} from ${last.peer} with ${cited(run, last)}`
      : `For ${nameOf(request)}, ${last.node} ran ${cited(run, last)}`;
  const removal = writes.find(
    (call) => call.node === last.node && call.sent > last.sent && call.change === 'removes',
  );
  if (symptom === 'partial')
    return [
      `${step}${last.transaction || last.protocol !== 'sql' ? '' : ' outside a transaction'}.`,
      `That write stayed, but ${interruption}.`,
    ];
  return [
    `${step}${removal ? `, and ran ${cited(run, removal)}` : ''}.`,
    `But ${interruption}, and no node finished the work.`,
  ];
}

/** A clause that says why the node's next write did not happen. */
function interruptionAfter(suspect: Suspect, write: Call): string | undefined {
  const { run, trail, observer } = suspect;
  const { node } = write;
  const { sent, answered, confirmed, closing } = decidingCall(write);
  const crash = run.crashOf(node, sent, observer.responded);
  const until = crash?.at ?? observer.responded;
  const next = trail.find(
    (call) =>
      call.node === node &&
      call.kind === 'write' &&
      call.sent > sent &&
      call.sent < until &&
      !call.isVoid &&
      !isApplied(call),
  );
  if (next !== undefined) {
    const end = decidingCall(next);
    const hasFailed =
      end.isRejected || end.kind === 'rollback' || (end.closing?.error && end.closing.order < until);
    if (crash && !hasFailed) return `${crashText(run, crash)}, before ${cited(run, next)} took effect`;
    return `the next step, ${cited(run, next)}, ${failureOf(run, next, until)}`;
  }
  if (confirmed === NEVER && (!crash || (closing?.error && closing.order < until)))
    return `${node} ${failureOf(run, write, until)}`;
  const following = run.callsOf(node, sent, until).filter((call) => call.sent > confirmed);
  const refused = following.find(
    (call) => call.kind !== 'read' && call.change !== 'takes' && (call.isRejected || call.received === NEVER),
  );
  if (refused !== undefined && (trail.includes(refused) || refused.operation === undefined) && !crash)
    return `its next call to ${refused.peer} failed${outage(run, refused)}`;
  if (
    crash === undefined ||
    (run.requestOf(write)?.node === node &&
      write.change !== 'takes' &&
      run.requestOf(write)!.responded < crash.at)
  )
    return undefined;
  const usual = usualNextWrite(run, write);
  const when =
    answered < crash.at ? `${node} ${crash.how} ${later(run, answered, crash.at)}` : crashText(run, crash);
  return `${when}, before its next write${usual ? siteOf(run, usual) : ''}`;
}

function outage(run: Recording, call: Call): string {
  const crash = run.crashes.findLast(({ node, at }) => node === call.peer && at < call.sent);
  const isDown = call.closing?.error === 'ECONNREFUSED' && crash !== undefined;
  return isDown ? ` (${crashText(run, crash)})` : during(run, call, call.sent);
}

/** The write that followed the same statement in a request that succeeded. */
function usualNextWrite(run: Recording, write: Call): Call | undefined {
  const same = run.calls.find(
    (call) =>
      call !== write &&
      isApplied(call) &&
      run.requestOf(call)?.outcome === 'ok' &&
      isSameStatement(call, write),
  );
  return (
    same &&
    run
      .requestOf(same)!
      .calls.find(
        (call) =>
          call.node === same.node && call.sent > same.sent && isApplied(call) && call.change !== 'takes',
      )
  );
}
