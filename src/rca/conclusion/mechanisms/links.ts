/** What went wrong between a node and one of its peers, and how far the node got in recovering from it. */
import { type Call, isUnsuccessful, NEVER } from './calls.ts';
import type { Connection } from './connections.ts';
import type { CauseEvent } from './diagnosis.ts';
import { callEvent, crashEvent, disconnectEvent, eventAt, responseEvent } from './events.ts';
import { firstOf } from './journey.ts';
import type { Recording } from './recording.ts';

/** What a node has done with one peer between its last start and the moment `until`. */
export interface Link {
  readonly run: Recording;
  readonly node: string;
  readonly peer: string;
  readonly until: number;
  readonly connections: readonly Connection[];
  readonly calls: readonly Call[];
  /** The connections that did not end in the ordinary way, in the order in which they ended. */
  readonly broken: readonly Connection[];
}

export function linkOf(run: Recording, node: string, peer: string, until: number): Link {
  const started = run.lifeStart(node, until);
  const connections = [...run.connections.values()].filter(
    (each) => each.node === node && each.peer === peer && each.opened > started && each.opened < until,
  );
  const calls = connections
    .flatMap((each) => each.calls)
    .filter(({ sent }) => sent < until)
    .sort((a, b) => a.sent - b.sent);
  const broken = connections
    .filter((each) => each.ended < until && isBroken(each))
    .sort((a, b) => a.ended - b.ended);
  return { run, node, peer, until, connections, calls, broken };
}

/** A pool closes its idle connections, and so does an HTTP server. */
export function isBroken(connection: Connection): boolean {
  const { ending, calls, isAnswered } = connection;
  if (!isAnswered || pendingCall(connection) !== undefined) return true;
  const protocol = calls.at(-1)?.protocol;
  return ending === 'abandoned'
    ? protocol === 'other' && !calls.at(-1)!.isFarewell
    : ending !== 'closed' || protocol !== 'http';
}

export function pendingCall({ calls }: Connection): Call | undefined {
  return calls.find((call) => call.confirmed === NEVER && isUnsuccessful(call));
}

/** The end of a connection, with the call that was waiting on it if there was one. */
export function breakEvent(run: Recording, connection: Connection, count = 1): CauseEvent {
  const pending = pendingCall(connection);
  return pending
    ? { ...callEvent(run, pending, { count }), at: connection.ended, atMs: run.msAt(connection.ended) }
    : disconnectEvent(run, connection, count);
}

/** The last break of the node's link to the peer, unless a call has succeeded since. */
export function lastBreak(run: Recording, node: string, peer: string, until: number): CauseEvent | undefined {
  const { broken, calls } = linkOf(run, node, peer, until);
  const last = broken.at(-1);
  return last && !calls.some(({ sent, confirmed }) => sent > last.ended && confirmed < until)
    ? disconnectEvent(run, last)
    : undefined;
}

/** How the node's recovery went, if it never read or wrote at that peer again after this failed call. */
export function silenceAfter(run: Recording, failed: Call, until: number): CauseEvent[] {
  const link = linkOf(run, failed.node, failed.peer, until);
  const isSilent = link.calls.every(({ sent, kind }) => sent <= failed.sent || kind === 'other');
  const events = isSilent ? disturbance(link, failed) : [];
  if (!events.some(({ kind }) => kind === 'reconnect')) return [];
  return [
    ...events,
    eventAt(run, failed.node, Math.max(...events.map(({ at }) => at)), {
      kind: 'omission',
      what: 'use',
      peer: failed.peer,
      until,
    }),
  ];
}

/** The call's request has ended, and its transaction has not. */
export function isLeftOpen(run: Recording, call: Call, moment: number): boolean {
  const { transaction, confirmed, connection } = call;
  if (transaction === undefined || confirmed > moment || (transaction.end?.received ?? NEVER) < moment)
    return false;
  return (
    (run.connections.get(connection)?.ended ?? NEVER) > moment &&
    (run.requestOf(call)?.responded ?? NEVER) < moment
  );
}

/** How the request of this call began its transaction, and how it ended without ending that. */
export function openTransaction(run: Recording, call: Call, until: number): CauseEvent[] {
  const { node, transaction, operation } = call;
  const request = run.requestOf(call)!;
  const last = run.calls.findLast(
    (each) => each.transaction === transaction && each.operation === operation,
  )!;
  const open = run.callsOf(node, -1, until).filter((each) => isLeftOpen(run, each, until));
  const count = new Set(open.map(({ connection }) => connection)).size;
  return [
    ...[last, transaction!.begin].map((each) => callEvent(run, each, { asOf: until })),
    responseEvent(run, request)!,
    {
      ...eventAt(run, node, request.responded, { kind: 'omission', what: 'end', count, until }),
      action: last.sent,
    },
  ];
}

/** What last went wrong on the link, and how far the node got in recovering. Empty if nothing went wrong. */
export function disturbance(link: Link, step: Call | undefined): CauseEvent[] {
  const { run, node, peer, until, connections, calls } = link;
  // The node has got over an idle connection's end if it has done its work since.
  const worked = step
    ? -1
    : (calls.findLast((call) => call.kind !== 'other' && !isUnsuccessful(call))?.sent ?? -1);
  const broken = link.broken.filter((each) => each.ended > worked || !each.isAnswered || pendingCall(each));
  const open = connections.filter(({ ended }) => ended >= until);
  const used = broken.filter((each) => each.isAnswered && each.calls.length > 0);
  const first =
    broken.find((each) => each.connection === step?.connection) ?? used.findLast(pendingCall) ?? used.at(-1);
  const attempts = broken.filter((each) => each.opened > (first?.ended ?? -1));
  const waiting = firstOf(open, pendingCall);
  const rejected = calls.findLast((call) => call.isRejected && call.sent >= (step ?? calls.at(-1)!).sent);
  const renewed = open.findLast((each) => !each.isAnswered || each.opened > (broken.at(-1)?.opened ?? NEVER));
  const later = connections.filter(({ opened }) => opened > (broken.at(-1)?.ended ?? NEVER));
  const unused = later.every(isUnused)
    ? later.filter((each) => each.ending === 'abandoned' && each.ended < until)
    : [];
  const lastUse = first?.calls.at(-1)?.sent ?? -1;
  const countBefore = connections.filter(
    ({ opened, ended, isAnswered }) => isAnswered && opened < lastUse && ended > lastUse,
  ).length;
  const rejectedCount = calls.filter(
    ({ isRejected, reply }) => isRejected && reply === rejected?.reply,
  ).length;
  const busyCount = step === undefined && first && pendingCall(first) ? used.filter(pendingCall).length : 1;
  const events = [
    first && breakEvent(run, first, busyCount),
    attempts.length > 0 && breakEvent(run, attempts.at(-1)!, attempts.length),
    rejected && callEvent(run, rejected, { count: rejectedCount }),
    unused.length > 0 &&
      eventAt(run, node, unused.at(-1)!.ended, { kind: 'unused', peer, count: unused.length }),
    renewed &&
      eventAt(run, node, renewed.opened, {
        kind: 'reconnect',
        peer,
        isAnswered: renewed.isAnswered,
        countBefore,
        countAfter: open.length,
      }),
    waiting && callEvent(run, waiting),
  ].filter((each) => each !== undefined && each !== false);
  if (events.length === 0) return unnoticedCrash(link);
  const ended = broken.at(-1)?.ended ?? NEVER;
  const hasGivenUp =
    ended !== NEVER && renewed === undefined && !connections.some(({ opened }) => opened > ended);
  return [
    ...events,
    ...(hasGivenUp ? [eventAt(run, node, ended, { kind: 'omission', what: 'reconnect', peer, until })] : []),
  ];
}

/** The decoder has seen nothing on the connection but its set-up and its end. */
function isUnused({ calls }: Connection): boolean {
  return calls.every(
    (call) =>
      call.isFarewell || (call.protocol === 'sql' && call.kind === 'other' && call.command === undefined),
  );
}

/** A peer that loses power sends no reset, so a node that only listens does not learn of it. */
function unnoticedCrash({ run, node, peer, until, connections }: Link): CauseEvent[] {
  const last = connections.at(-1);
  const crash = last?.ended === NEVER ? run.crashOf(peer, last.opened, until) : undefined;
  if (crash === undefined) return [];
  return [
    crashEvent(run, crash)!,
    eventAt(run, node, crash.at, { kind: 'omission', what: 'notice', peer, until }),
  ];
}
