/** Recognizes requests whose reads and writes were interleaved. */
import {
  appliedAt,
  type Call,
  decidingCall,
  isApplied,
  isSameData,
  isWholeWrite,
  namesKey,
} from './calls.ts';
import { reference } from './citations.ts';
import { cited, during, firstOf, nameOf, quoted, replyOf, type Sentences } from './phrases.ts';
import type { Recording, Request } from './recording.ts';
import { hasWord, isObserved, mentions, type Suspect } from './suspects.ts';

/** A write, and the read of the same data on which the request based it. */
interface Update {
  readonly request: Request;
  readonly read: Call;
  readonly write: Call;
}

/** Two requests read the same state, and both wrote. */
export function racingUpdates(suspect: Suspect): Sentences {
  const { run, request, observer, symptom } = suspect;
  if (symptom === 'extra') return null;
  const rivals = run.requests
    .filter((each) => each !== request && !each.isRead)
    .filter(({ received, responded }) => received < request.responded && responded > request.received)
    .flatMap(updatesOf);
  // Increments and inserts lose nothing, although they may break a rule that the read has checked.
  const isHarmful = ({ write }: Update) =>
    write.sent < observer.responded && (write.change === 'replaces' || symptom === 'inconsistent');
  return firstOf(updatesOf(request).filter(isHarmful), (own) => {
    const rival = rivals.find((each) => isHarmful(each) && isRace(own, each));
    if (rival === undefined) return null;
    return appliedAt(own.write) < appliedAt(rival.write)
      ? raceText(run, own, rival)
      : raceText(run, rival, own);
  });
}

function updatesOf(request: Request): Update[] {
  // The loser of a race for a row finds nothing to delete, and may succeed regardless.
  const isIgnored = (call: Call) =>
    call.isVoid && call.change === 'removes' && request.outcome === 'ok' && !request.calls.some(isApplied);
  return request.calls
    .filter((call) => isApplied(call) || isIgnored(call))
    .flatMap((write) => {
      const read = request.calls.findLast(
        (call) =>
          call.kind === 'read' && !call.isRejected && call.confirmed < write.sent && isSameData(call, write),
      );
      return read === undefined ? [] : [{ request, read, write }];
    });
}

function isRace(one: Update, other: Update): boolean {
  const isConcurrent =
    one.read.received < appliedAt(other.write) && other.read.received < appliedAt(one.write);
  if (!isConcurrent || !isSameData(one.write, other.write)) return false;
  // A read that has waited for a lock returns the other request's value.
  return resultOf(one) === resultOf(other);
}

/** If the read returned several rows or keys, this is the one that the request then wrote. */
function resultOf({ read, write }: Update): string {
  const { keys, items, rows, reply } = read;
  if (keys !== undefined && keys.length === items?.length)
    return items[keys.indexOf(write.resource)] ?? reply;
  const row = rows?.find((each) => each.length > 1 && each[0] === write.row?.value);
  return row === undefined ? reply : `(${row.join(', ')})`;
}

function raceText(run: Recording, first: Update, second: Update): Sentences {
  const { read, write } = second;
  const fs = [...new Set([first.request.f, second.request.f])].join(' and ');
  const nodes = [...new Set([first.read.node, read.node])].join(' and ');
  const result = replyOf({ ...read, reply: resultOf(second) });
  const queries = `${first.read.text === read.text ? '' : `${quoted(first.read)} and `}${cited(run, read)}`;
  const key = read.keys === undefined ? '' : ` for ${write.resource}`;
  const rival =
    reference(first.read.sent, first.read.resource) + reference(first.write.sent, first.write.resource);
  const reads = `Two concurrent ${fs} requests on ${nodes} both got ${result}${key} from ${queries}${rival}`;
  const [last, other] =
    write.node === first.write.node ? ['the second one', 'the first one'] : [write.node, first.write.node];
  const writes =
    write.change === 'replaces'
      ? `${last}'s ${cited(run, write)} overwrote ${other}'s update`
      : `both went on to write, the second with ${cited(run, write)}`;
  const lock = sharedLock(run, first, second) ?? sharedLock(run, second, first);
  return [`${reads}.`, lock === undefined ? `Then ${writes}.` : `${lock}, and ${writes}.`];
}

/** The intruder acquired a lock that the holder had acquired earlier, and had not released. */
function sharedLock(run: Recording, holder: Update, intruder: Update): string | undefined {
  const [held, taken] = [holder, intruder].map(({ request }) =>
    request.calls.find((call) => call.isIfAbsent && call.lifetimeMs !== undefined && isApplied(call)),
  );
  if (held === undefined || taken === undefined || !isSameData(held, taken) || held.answered > taken.answered)
    return undefined;
  const lock = `${held.node}'s lock \`${held.resource}\``;
  const release = run.calls.find(
    (call) =>
      (call.change === 'removes' || call.change === 'unknown') &&
      namesKey(call, held.resource) &&
      !call.isZero &&
      call.answered > held.answered &&
      call.answered < taken.answered,
  );
  if (release !== undefined)
    return `${lock} was released ${release.operation === held.operation ? 'too early' : 'by another request'}`;
  const crash = run.crashOf(held.peer, held.answered, taken.answered);
  if (crash !== undefined) return `${lock} was gone after ${crash.node} ${crash.how}`;
  return `${lock} expired${reference(held.sent) + reference(taken.sent)}${during(run, holder.write, taken.answered, held.sent)}`;
}

/** The observer saw some of a request's writes, but not all of them. */
export function fracturedRead(suspect: Suspect): Sentences {
  const { run, request, observer, trail, symptom } = suspect;
  if (symptom !== 'partial') return null;
  const reads = observer.calls.filter(({ kind }) => kind === 'read');
  const writes = request.calls.filter((call) => isApplied(call) && isObserved(suspect, call));
  const readOf = (write: Call) => reads.find((read) => isSameData(read, write));
  const seen = writes.find(
    (write) => trail.includes(write) && decidingCall(write).received < (readOf(write)?.answered ?? -1),
  );
  const missed = writes.findLast(
    (write) => write !== seen && appliedAt(write) > (readOf(write)?.received ?? appliedAt(write)),
  );
  if (seen === undefined || missed === undefined) return null;
  if (decidingCall(seen) !== decidingCall(missed))
    return [
      `${seen.node} applied ${nameOf(request)} in separate commits: first ${cited(run, seen)}.`,
      `A concurrent ${observer.f} ran before the next step, ${cited(run, missed)}, had completed.`,
    ];
  const [early, late] = [readOf(missed)!, readOf(seen)!];
  if (early === late || early.transaction?.mayUseSnapshot) return null;
  return [
    `${early.node} answered ${nameOf(observer)} with ${reads.length} separate queries, such as ${cited(run, early)}.`,
    `The ${nameOf(request).replace(/^the /, '')} committed between that query and ${quoted(late)}.`,
  ];
}

/** A reader's cursor passed a row whose transaction had not committed yet. */
export function skippedRow({ run, request, trail, symptom }: Suspect): Sentences {
  const insert = trail.findLast(isApplied);
  if (symptom !== 'missing' || insert === undefined) return null;
  const inserts = trail.filter(
    (call) => decidingCall(call) === decidingCall(insert) && call.command === 'INSERT',
  );
  return firstOf(inserts, (own) => {
    const polls = run.calls.filter(
      (call) => call.kind === 'read' && isSameData(call, own) && call.traits?.hasLowerBound,
    );
    const poll = polls.findLast(
      (call) => call.received > own.received && call.received < appliedAt(own) && call.rows?.length,
    );
    const next = poll && polls.find(({ sent }) => sent > poll.confirmed);
    const isOvertaken = (call: Call) =>
      isSameData(call, own) && call.received > own.received && appliedAt(call) < (poll?.answered ?? -1);
    const isReturned = ({ returned = '' }: Call) => hasWord(returned, request.value);
    if (next === undefined || next.text === poll?.text || !run.calls.some(isOvertaken)) return null;
    if (polls.some((call) => call.sent >= next.sent && isReturned(call))) return null;
    return [
      `For ${nameOf(request)}, ${own.node}'s ${cited(run, own)} committed only after a later insert had.`,
      `${next.node} had read that later row by then, and its next ${cited(run, next)} skipped the earlier one.`,
    ];
  });
}

/** Another request replaced the data, without having read the write. */
export function blindOverwrite(suspect: Suspect): Sentences {
  const { run, request, observer, trail, symptom } = suspect;
  const own = trail.findLast(
    (call) => call.change === 'replaces' && isApplied(call) && isObserved(suspect, call),
  );
  if (symptom !== 'missing' || request.outcome !== 'ok' || own === undefined) return null;
  const next = run.calls.find(
    (call) =>
      isSameData(call, own) && appliedAt(call) > appliedAt(own) && appliedAt(call) < observer.received,
  );
  const rival = next && run.requestOf(next);
  if (!rival || rival === request || next.change !== 'replaces' || updatesOf(rival).length > 0) return null;
  if (!isWholeWrite(next)) return null;
  // A node that handles its requests in turn may well know the current value.
  if (rival.node === request.node && rival.received > request.responded) return null;
  if (suspect.hasId && mentions(next, request.value)) return null;
  return [
    `${own.node} stored ${nameOf(request)} with ${quoted(own)}.`,
    `For ${nameOf(rival)}, ${next.node} overwrote that with ${cited(run, next)}, without reading it from ${next.peer}.`,
  ];
}
