/** Recognizes work that a request or a worker left unfinished. */
import { type Call, decidingCall, isApplied, isSameStatement, mayHaveApplied, NEVER } from './calls.ts';
import { withoutReferences } from './citations.ts';
import {
  cited,
  crashText,
  failureOf,
  later,
  nameOf,
  outage,
  quoted,
  replyOf,
  type Sentences,
  siteOf,
} from './phrases.ts';
import type { Recording } from './recording.ts';
import { hasTaken, isObserved, mentions, type Suspect } from './suspects.ts';

/** A request or a worker made one write, and did not get to make the next one. */
export function interruptedWork(suspect: Suspect): Sentences {
  const { run, request, trail, symptom } = suspect;
  const writes = trail.filter(mayHaveApplied);
  const effects = writes.filter((call) => isObserved(suspect, call));
  if (symptom === 'partial' ? effects.length !== 1 : symptom !== 'missing' || effects.length > 0) return null;
  const last = effects[0] ?? writes.findLast(({ change }) => change === 'takes') ?? writes.at(-1);
  if (last === undefined || (symptom === 'missing' && request.outcome !== 'ok')) return null;
  // A script that took other work got this request as an argument, and so may have finished it.
  if (last.script && last.change === 'takes' && !hasTaken(last, request.value)) return null;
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
      `The client's retry of ${nameOf(request)} got ${replyOf(check)} from ` +
        `${check.text === last.text ? 'the first of these steps' : quoted(check)}, and was acknowledged without doing the work.`,
    ];
  const step =
    last.change === 'takes'
      ? `${last.node} took ${nameOf(request)} from ${last.peer} with ${cited(run, last)}${batchOf(last)}`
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
    `But ${interruption}, and no node ${isDropped(suspect, last) ? 'put it back' : 'finished the work'}.`,
  ];
}

/** The reply of a script, or of a pop that took several elements, after a comma. */
function batchOf(take: Call): string {
  return take.items !== undefined && (take.script || /^[LRS]POP$/.test(take.command ?? ''))
    ? `, which returned ${replyOf(take)}`
    : '';
}

/** A queue's element is only handed to a client, so there is no work to finish. */
function isDropped({ run, request, observer }: Suspect, take: Call): boolean {
  const isReturn = (call: Call) => call.sent > take.sent && isApplied(call) && mentions(call, request.value);
  return (
    take.change === 'takes' && run.history.accessAt(observer.index) === 'take' && !run.calls.some(isReturn)
  );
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
  // The node may have finished with this work, and gone on to other work.
  if (
    following.some(
      (call) =>
        call.operation === write.operation &&
        isApplied(call) &&
        !trail.includes(call) &&
        call.change !== 'takes',
    )
  )
    return write.change === 'takes' ? crashText(run, crash) : undefined;
  const usual = usualNextWrite(run, write);
  const when =
    answered < crash.at ? `${node} ${crash.how} ${later(run, answered, crash.at)}` : crashText(run, crash);
  if (usual === undefined && write.change === 'takes') return when;
  return `${when}, before its next write${usual ? withoutReferences(siteOf(run, usual)) : ''}`;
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

/** A worker's write failed, and the worker went on to its next step. */
export function ignoredFailure(suspect: Suspect): Sentences {
  const { run, request, trail, symptom } = suspect;
  const effects = trail.filter((call) => call.kind === 'write' && isObserved(suspect, call));
  const failed = effects.at(-1);
  if (
    symptom !== 'missing' ||
    !failed ||
    failed.isVoid ||
    failed.operation !== undefined ||
    effects.some(mayHaveApplied)
  )
    return null;
  const next = trail.find(
    (call) =>
      call.node === failed.node && call.sent > failed.sent && isApplied(call) && call.change !== 'takes',
  );
  if (next === undefined || run.crashOf(failed.node, failed.sent, next.sent)) return null;
  return [
    `For ${nameOf(request)}, ${failed.node}'s ${cited(run, failed)} ${failureOf(run, failed, next.sent)}.`,
    `${failed.node} went on with ${cited(run, next)}, and no node repeated the failed write.`,
  ];
}
