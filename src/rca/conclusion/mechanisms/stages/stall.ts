/** Compares what a node did before a disturbance with what it did afterwards. */
import { logEventName } from '../../../../core/log-event-name.ts';
import { type Call, fateAt, isApplied, isSameData, isTroubled, NEVER, namesKey } from '../calls.ts';
import type { Connection } from '../connections.ts';
import type { CauseEvent, Diagnosis } from '../diagnosis.ts';
import { callEvent, diagnosis, disconnectEvent, eventAt, type Optional, responseEvent } from '../events.ts';
import { firstOf, type Usual } from '../journey.ts';
import { callQuote } from '../labels.ts';
import type { Recording, Request } from '../recording.ts';

/** What a node has done with one peer between its last start and the moment `until`. */
interface Link {
  readonly run: Recording;
  readonly node: string;
  readonly peer: string;
  readonly until: number;
  readonly connections: readonly Connection[];
  readonly calls: readonly Call[];
  /** The connections that did not end in the ordinary way, in the order in which they ended. */
  readonly broken: readonly Connection[];
}

/** What these commands set up lasts only as long as the connection, or the server's process. */
const SESSION_COMMANDS = new Set<string | undefined>(['SET', 'USE', 'PREPARE', 'SCRIPT', 'READONLY']);

function linkOf(run: Recording, node: string, peer: string, until: number): Link {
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

function pendingCall({ calls }: Connection): Call | undefined {
  return calls.find((call) => call.confirmed === NEVER && isTroubled(call));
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

/** A request was not served although no fault was active any more. */
export function resumed(run: Recording, request: Request, usual: Usual | undefined): Diagnosis | undefined {
  const own = request.calls.filter((call) => call.protocol !== 'file' && call.sent < request.responded);
  // A node that waits for another one is not to blame, so the last troubled call is the most telling.
  const failed =
    own.findLast((call) => call.node !== request.node && isTroubled(call)) ??
    own.find((call) => isTroubled(call, request.responded));
  if (failed !== undefined)
    return failingCall(linkOf(run, failed.node, failed.peer, failed.sent), failed, request);
  const { node, f, received } = request;
  const earlier = {
    run,
    calls: run.callsOf(node, -1, received).filter((call) => run.requestOf(call)?.f === f),
  };
  const isOmitted = (call: Call): boolean =>
    call.protocol !== 'file' && call.kind !== 'other' && !own.some(({ shape }) => shape === call.shape);
  const model = [usual, earlier].find((each) => each?.calls.some(isOmitted));
  const omitted = model?.calls.find(isOmitted);
  const peers = omitted
    ? [omitted.peer]
    : [...run.connections.values()].flatMap((each) => (each.node === node ? each.peer : []));
  return firstOf([...new Set(peers)], (peer) => {
    const link = linkOf(run, node, peer, NEVER);
    const isUsed = link.calls.some(
      (call) => call.sent > received && !isTroubled(call) && (omitted ?? call).shape === call.shape,
    );
    const events = isUsed ? [] : disturbance(link, undefined);
    if (events.length === 0) return undefined;
    const at = Math.max(received, ...events.map((each) => each.at));
    const omission =
      omitted &&
      eventAt(run, node, at, {
        ...callQuote(model!.run, omitted),
        kind: 'omission',
        what: 'call',
        basis: 'before',
        until: NEVER,
      });
    return diagnosis(['resumed', 'missing'], undefined, [...events, omission]);
  });
}

/** The node still makes its call, but the call fails, or waits for a transaction that was left open. */
function failingCall(link: Link, failed: Call, request: Request): Diagnosis {
  const { run, node, peer } = link;
  const fate = fateAt(failed, NEVER);
  const alike = run
    .callsOf(node, -1, NEVER)
    .filter((call) => call.peer === peer && call.shape === failed.shape);
  const since = alike.findLastIndex((call) => call.sent < failed.sent && !isTroubled(call));
  const count = alike.slice(since + 1).filter((call) => fateAt(call, NEVER) === fate).length;
  const event = callEvent(run, failed, { count, ...(!isTroubled(failed) && { asOf: request.responded }) });
  const holder = run.calls.find(
    (call) =>
      isLeftOpen(run, call, failed.sent) &&
      (call.connection === failed.connection || isSameData(call, failed)),
  );
  if (holder !== undefined)
    return diagnosis(['resumed', 'out-of-order'], undefined, [
      ...openTransaction(run, holder, failed.sent),
      event,
    ]);
  const previous = link.broken.findLast(({ isAnswered }) => isAnswered);
  const setUp =
    previous && failed.isRejected
      ? link.calls.findLast((call) => call.sent < previous.ended && isSetUpFor(call, failed))
      : undefined;
  const isRedone = run
    .callsOf(node, previous?.ended ?? NEVER, NEVER)
    .some((call) => isSetUpFor(call, failed));
  return diagnosis(['resumed', 'repeated'], undefined, [
    event,
    previous && breakEvent(run, previous),
    !isRedone && setUp && omissionOf(link, setUp, event.at),
  ]);
}

/** Another command for the same script, or one that sets up the session. */
function isSetUpFor(call: Call, failed: Call): boolean {
  if (call.command === failed.command || call.peer !== failed.peer || isTroubled(call)) return false;
  return call.shape === failed.shape || (call.kind === 'other' && SESSION_COMMANDS.has(call.command));
}

/** The call's request has ended, and its transaction, which holds a lock or an error, has not. */
function isLeftOpen(run: Recording, call: Call, moment: number): boolean {
  const { transaction, confirmed, kind, traits, isRejected } = call;
  if (transaction === undefined || confirmed > moment || (transaction.end?.received ?? NEVER) < moment)
    return false;
  const isLive = (run.connections.get(call.connection)?.ended ?? NEVER) > moment;
  return (
    isLive &&
    (kind === 'write' || !!traits?.locksRows || !!isRejected) &&
    (run.requestOf(call)?.responded ?? NEVER) < moment
  );
}

function openTransaction(run: Recording, call: Call, asOf: number): CauseEvent[] {
  const last = run.calls.findLast(
    (each) => each.transaction === call.transaction && each.operation === call.operation,
  )!;
  return [...new Set([call, last])]
    .map((each) => callEvent(run, each, { asOf }))
    .concat(responseEvent(run, run.requestOf(call)!) ?? []);
}

/** The data of `put` waited at its peer, while a worker had stopped asking that peer for it. */
export function stalledWorker(run: Recording, put: Call, until: number): Optional[] | undefined {
  const workers = [...run.connections.values()].flatMap(({ node, peer }) => (peer === put.peer ? node : []));
  const links = [...new Set(workers)].map((node) => linkOf(run, node, put.peer, until));
  const isBackground = (call: Call): boolean => run.requestOf(call)?.node !== call.node;
  const touches = (call: Call): boolean =>
    call.protocol === 'other'
      ? sharedWords(call, put) > 0
      : isSameData(call, put) ||
        (put.args ?? []).some((key) => key === call.resource) ||
        namesKey(call, put.resource);
  const isFetch = (call: Call): boolean =>
    call.script === undefined && (call.kind === 'read' || call.change === 'takes');
  const isFetched = links.some(({ calls }) =>
    calls.some(
      (call) =>
        isBackground(call) &&
        isFetch(call) &&
        touches(call) &&
        call.answered > put.received &&
        !isTroubled(call),
    ),
  );
  const isPushed = run
    .callsOf(put.peer, put.received, until)
    .some(
      (call) =>
        call.operation === put.operation &&
        call.protocol === 'other' &&
        call.connection !== put.connection &&
        call.received < until,
    );
  if (isFetched || isPushed) return undefined;
  return firstOf(
    links.toSorted((a, b) => Number(a.node === put.node) - Number(b.node === put.node)),
    (link) => {
      const lastOfShape = new Map(
        link.calls.filter((call) => isBackground(call) && touches(call)).map((call) => [call.shape, call]),
      );
      // A call that was answered has an effect, such as a subscription, for as long as its connection lasts.
      const stopped = [...lastOfShape.values()].filter(
        (call) =>
          isTroubled(call) ||
          (call.sent < put.received &&
            (isFetch(call) || link.broken.some(({ calls }) => calls.includes(call)))),
      );
      const rank = (call: Call): number =>
        2 * Number(isFetch(call)) +
        Number(!isApplied(call)) +
        (call.protocol === 'other' ? 1 / call.text.length : 0);
      const step = stopped.sort((a, b) => rank(a) - rank(b) || a.sent - b.sent).at(-1);
      const events = step === undefined ? [] : disturbance(link, step);
      if (events.length === 0) return undefined;
      return [...events, omissionOf(link, step!, Math.max(step!.sent, ...events.map(({ at }) => at)))];
    },
  );
}

/** Without a decoder, a word such as a topic is all that relates a subscription to a message. */
function sharedWords(one: Call, other: Call): number {
  return (one.data.match(/[a-z_./-]{3,}/gi) ?? []).filter((word) => other.data.includes(word)).length;
}

function omissionOf({ run, node, until }: Link, step: Call, at: number): CauseEvent {
  return eventAt(run, node, at, {
    ...callQuote(run, step),
    kind: 'omission',
    what: 'call',
    basis: 'before',
    until,
  });
}

/** What last went wrong on the link, and how far the node got in recovering. Empty if nothing went wrong. */
function disturbance(link: Link, step: Call | undefined): CauseEvent[] {
  const { run, node, peer, until, connections, calls, broken } = link;
  const open = connections.filter(({ ended }) => ended >= until);
  const used = broken.filter((each) => each.isAnswered && each.calls.length > 0);
  const first =
    broken.find((each) => each.connection === step?.connection) ?? used.findLast(pendingCall) ?? used.at(-1);
  const attempts = broken.filter((each) => each.opened > (first?.ended ?? -1));
  const waiting = firstOf(open, pendingCall);
  const leaked = calls.findLast((call) => isLeftOpen(run, call, run.actions.length));
  const rejected = calls.findLast((call) => call.isRejected && call.sent >= (step ?? calls.at(-1)!).sent);
  const renewed = open.findLast((each) => !each.isAnswered || each.opened > (broken.at(-1)?.opened ?? NEVER));
  const busyCount = step === undefined && first && pendingCall(first) ? used.filter(pendingCall).length : 1;
  const events = [
    first && breakEvent(run, first, busyCount),
    attempts.length > 0 && breakEvent(run, attempts.at(-1)!, attempts.length),
    ...(leaked ? openTransaction(run, leaked, until) : [rejected && callEvent(run, rejected)]),
    renewed &&
      eventAt(run, node, renewed.opened, { kind: 'reconnect', peer, isAnswered: renewed.isAnswered }),
    waiting && callEvent(run, waiting),
  ].filter((each) => each !== undefined && each !== false);
  if (events.length === 0) return [];
  const ended = broken.at(-1)?.ended ?? NEVER;
  const hasGivenUp =
    ended !== NEVER && renewed === undefined && !connections.some(({ opened }) => opened > ended);
  return [
    ...events,
    ...(hasGivenUp ? [eventAt(run, node, ended, { kind: 'omission', what: 'reconnect', peer, until })] : []),
    ...newLogLine(link, Math.min(...events.map(({ at }) => at))),
  ];
}

/** The last kind of line that the node began to log after the disturbance. Stack frames do not count. */
function newLogLine({ run, node, until }: Link, from: number): CauseEvent[] {
  const seen = new Set<string>();
  let last: CauseEvent | undefined;
  run.actions.forEach((action, at) => {
    if (action.kind !== 'log' || action.node !== node || at > until || /^\s|^\W*$/.test(action.text)) return;
    const name = logEventName(action.text);
    if (!seen.has(name) && run.msAt(at) >= run.msAt(from))
      last = eventAt(run, node, at, { kind: 'log', text: action.text });
    seen.add(name);
  });
  return last === undefined ? [] : [last];
}
