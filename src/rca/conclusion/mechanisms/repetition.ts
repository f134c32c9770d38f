/** Recognizes a write that was performed twice, and what happened between the two. */

import {
  appliedAt,
  type Call,
  decidingCall,
  isApplied,
  isSameData,
  isSameStatement,
  mayHaveApplied,
  namesKey,
} from './calls.ts';
import { reference } from './citations.ts';
import { expiryOf } from './expiry.ts';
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
  timeOf,
} from './phrases.ts';
import type { Request } from './recording.ts';
import { isObserved, mentions, type Suspect } from './suspects.ts';

type Pair = readonly [Call, Call];

/** A request with more writes is polling or retrying in a loop, and its first writes show that. */
const WRITES_MAX = 100;
const OVERDUE_MS = 20;

export function repeatedWrite(suspect: Suspect): Sentences {
  if (suspect.symptom === 'missing') return null;
  const writes = suspect.trail.filter(mayHaveApplied).slice(0, WRITES_MAX);
  const pairs = writes.flatMap((second, i): Pair[] => {
    const earlier = writes.slice(0, i).filter((each) => isRepetition(suspect, each, second));
    const first = earlier.find((each) => isIdentical([each, second])) ?? earlier[0];
    return first === undefined ? [] : [[first, second]];
  });
  const observed = pairs.filter(([first]) => isObserved(suspect, first));
  const candidates = observed.length > 0 ? observed : pairs.toReversed();
  const effects = candidates.some(isIdentical) ? candidates.filter(isIdentical) : candidates;
  const retry = (pair: Pair) => retried(suspect, pair);
  if (suspect.symptom !== 'extra') return firstOf(effects, retry);
  return (
    firstOf(effects, retry) ??
    firstOf(effects, (pair) => redone(suspect, pair) ?? checkedTwice(suspect, pair)) ??
    firstOf(pairs, retry) ??
    firstOf(effects, (pair) => ranTwice(suspect, pair))
  );
}

function isIdentical([first, second]: Pair): boolean {
  return first.text === second.text && first.data === second.data;
}

/** Another request's write to the same key, which the later of the two attempts has overwritten. */
function writeBetween({ run, request }: Suspect, pair: Pair): Request | undefined {
  if (pair[0].change !== 'replaces') return undefined;
  const moments = pair.map(({ received }) => received);
  const isBetween = (call: Call) =>
    isSameData(call, pair[0]) &&
    appliedAt(call) > Math.min(...moments) &&
    appliedAt(call) < Math.max(...moments);
  return run.requests.find(
    (each) => each !== request && each.key === request.key && each.calls.some(isBetween),
  );
}

/** The first write's reply was lost or overdue when the second was sent, and not merely in flight. */
function isUnanswered({ run }: Suspect, [first, second]: Pair): boolean {
  const { sent, confirmed, closing } = decidingCall(first);
  const isOverdue = run.msAt(second.sent) - run.msAt(sent) >= OVERDUE_MS;
  return confirmed > second.sent && (isOverdue || (closing !== undefined && closing.order < second.sent));
}

function isRepetition(suspect: Suspect, first: Call, second: Call): boolean {
  const { hasId, request, symptom } = suspect;
  const { change, protocol } = second;
  if (change === 'takes' || change === 'removes' || !isSameStatement(first, second)) return false;
  if (first.transaction !== undefined && first.transaction === second.transaction) return false;
  const isEqual = isIdentical([first, second]);
  if (isEqual && symptom === 'inconsistent' && writeBetween(suspect, [first, second])) return true;
  // Storing the same value again is harmless, but a retry may have computed a new value from the first one.
  if (change === 'replaces')
    return (
      (!isEqual || second.traits?.increments === true) &&
      symptom === 'extra' &&
      protocol !== 'file' &&
      isObserved(suspect, first)
    );
  // The peer may have recognized the second request, unless the clients saw a duplicate.
  if (change === 'unknown' && symptom !== 'extra') return false;
  if (isEqual) return true;
  if (hasId) return protocol !== 'file' && [first, second].every((call) => mentions(call, request.value));
  return symptom === 'extra' && protocol !== 'redis' && decidingCall(first).confirmed > second.sent;
}

/** The node sent the write again because it had no reply. */
function retried(suspect: Suspect, [first, second]: Pair): Sentences {
  const { run, request } = suspect;
  const { node, peer } = first;
  const { received } = decidingCall(first);
  if (
    !isUnanswered(suspect, [first, second]) ||
    second.node !== node ||
    run.crashOf(node, first.sent, second.sent)
  )
    return null;
  // Once the client's retry has arrived, the second write may be for that retry.
  const isResubmitted = suspect.attempts.some(
    (each) => each.node === node && each.received > first.sent && each.received < second.sent,
  );
  if (isResubmitted || retryText(suspect, [first, second]) !== '') return null;
  const crash = run.crashOf(peer, received, second.received);
  const other = writeBetween(suspect, [first, second]);
  const between = other ? nameOf(other) : crash && 'a restart';
  const verb = isApplied(first) && isApplied(second) ? 'executed' : 'received';
  return [
    `For ${nameOf(request)}, ${node}'s ${cited(run, first)} ${failureOf(run, first, second.sent)}.`,
    `${node} retried it${reference(second.sent, second.resource)} ${later(run, first.sent, second.sent)}, ` +
      `and ${peer} ${verb} both attempts${between ? `, with ${between} in between` : removalText(suspect, [first, second])}.`,
  ];
}

/** A clause about a command that deleted one of the first write's keys before the second, or nothing. */
function removalText({ run }: Suspect, [first, second]: Pair): string {
  const removal = run.calls.find(
    (call) =>
      call.peer === first.peer &&
      call.protocol === 'redis' &&
      call.change === 'removes' &&
      !call.isZero &&
      namesKey(first, call.resource) &&
      isExecutedBefore(first, call) &&
      isExecutedBefore(call, second),
  );
  return removal ? `; in between, ${removal.peer} executed ${removal.node}'s ${cited(run, removal)}` : '';
}

/** One reply may answer several commands of a connection, which ran in the order in which they were sent. */
function isExecutedBefore(one: Call, other: Call): boolean {
  if (!isApplied(one) || !isApplied(other)) return false;
  return one.connection === other.connection ? one.sent < other.sent : one.answered < other.received;
}

/** The node did not get to record that the write was done. */
function redone(suspect: Suspect, [first, second]: Pair): Sentences {
  const { run, request, observer } = suspect;
  const { node } = first;
  if (removalText(suspect, [first, second]) !== '') return null;
  const record = nextWrite(suspect, second, observer.responded);
  const crash = run.crashOf(node, first.sent, second.sent);
  const own = nextWrite(suspect, first, crash?.at ?? second.sent);
  const isRecorded = own !== undefined && mayHaveApplied(own) && own.received < second.sent;
  const ran = `${node} ran ${cited(run, first)} for ${nameOf(request)}`;
  const again =
    `${second.node} repeated the ${second.text.split(' ')[0]}${reference(second.sent, second.resource)}` +
    `${retryText(suspect, [first, second])} at ${timeOf(run, second.sent)}`;
  if (isRecorded) {
    const restart = run.crashOf(own.peer, own.received, second.sent);
    if (restart === undefined) return null;
    return [`${ran}, and then ${quoted(own)} on ${own.peer}.`, `${crashText(run, restart)}, and ${again}.`];
  }
  if (crash !== undefined) {
    const pending =
      record === undefined ? 'After that' : `Its next step, ${cited(run, record)}, was not done`;
    return [
      `${ran}, and ${crash.how} ${later(run, first.sent, crash.at)}.`,
      `${pending}, ${record ? 'and ' : ''}${again}.`,
    ];
  }
  if (own === undefined || (own.confirmed < second.sent && !own.isRejected)) return null;
  // A write that is merely in flight indicates a race.
  if (mayHaveApplied(own) && during(run, own, second.sent) === '') return null;
  return [
    `${ran}, and ${again}.`,
    `In between, its next step, ${cited(run, own)}, ${failureOf(run, own, second.sent)}.`,
  ];
}

/** The node's next write for the same work, outside the transaction of this one. */
function nextWrite({ run }: Suspect, write: Call, until: number): Call | undefined {
  const next = run
    .callsOf(write.node, decidingCall(write).sent, until)
    .find(({ kind, operation }) => kind === 'write' && operation === write.operation);
  return next === undefined || next.change === 'takes' || isSameStatement(next, write) ? undefined : next;
}

function retryText({ run, attempts }: Suspect, pair: Pair): string {
  const [one, other] = pair.map((call) => attempts.find((each) => each === run.requestOf(call)));
  return one && other && one !== other ? " for the client's retry" : '';
}

/** Both writers had made the same check, or had taken the same job. */
function checkedTwice(suspect: Suspect, [first, second]: Pair): Sentences {
  const { run, request, attempts } = suspect;
  const checkOf = (write: Call) =>
    run.calls.findLast(
      (call) =>
        call.node === write.node &&
        call.confirmed < write.sent &&
        call.answered > attempts[0]!.received &&
        (call.change === 'takes'
          ? suspect.trail.includes(call)
          : call.kind === 'read' && call.operation === write.operation),
    );
  const [one, other] = [first, second]
    .flatMap((write) => checkOf(write) ?? [])
    .sort((a, b) => a.answered - b.answered);
  if (one === undefined || other === undefined || one === other) return null;
  const twice = cited(run, first) + [one, other, second].map(({ sent }) => reference(sent)).join('');
  const both = `Both then ran ${twice}`;
  const fault = during(run, one, other.answered, one.answered);
  if (other.change === 'takes' && one.node !== other.node && attempts.length === 1)
    return [
      `${one.node} took ${nameOf(request)} at ${timeOf(run, one.answered)}, ` +
        `and ${other.node} took it too at ${timeOf(run, other.answered)}${fault}, with ${cited(run, other)}.`,
      `${one.node} and ${other.node} both ran ${twice}.`,
    ];
  const done = decidingCall(nextWrite(suspect, first, suspect.observer.responded) ?? first).confirmed;
  if (other.kind !== 'read' || one.text !== other.text || one.reply !== other.reply || other.sent > done)
    return null;
  const who =
    one.node === other.node ? `Two concurrent tasks on ${one.node}` : `${one.node} and ${other.node}`;
  return [
    `${who} both got ${replyOf(one)} from ${cited(run, one)}${fault}.`,
    `${both} for ${nameOf(request)}: the check and the write are not atomic.`,
  ];
}

function ranTwice(suspect: Suspect, [first, second]: Pair): Sentences {
  const { run, request } = suspect;
  const check = run
    .requestOf(second)
    ?.calls.findLast(
      ({ kind, isIfAbsent, confirmed, sent }) =>
        sent > first.sent && confirmed < second.sent && (kind === 'read' || isIfAbsent),
    );
  const checked = check ? `, after it got ${replyOf(check)} from ${cited(run, check)}` : '';
  const isUnconfirmed = isUnanswered(suspect, [first, second]);
  const outcome = isUnconfirmed
    ? `, and ${failureOf(run, first, second.sent)}`
    : ` at ${timeOf(run, first.sent)}`;
  const ran = `${first.node} ran ${cited(run, first)} for ${nameOf(request)}${outcome}.`;
  const again = `${second.node} ran it again${reference(second.sent, second.resource)}${retryText(suspect, [first, second])}`;
  const expiry = expiryOf(run, suspect.trail, first.sent, (check ?? second).received);
  if (expiry !== undefined) return [ran, `${expiry}, and ${again} at ${timeOf(run, second.sent)}.`];
  const removal = removalText(suspect, [first, second]);
  if (removal !== '') return [ran, `${again} ${later(run, first.sent, second.sent)}${removal}.`];
  return [
    ran,
    `${again} ${later(run, first.sent, second.sent)}` +
      `${isUnconfirmed ? `, and ${first.peer} received both` : checked || during(run, first, second.sent)}.`,
  ];
}
