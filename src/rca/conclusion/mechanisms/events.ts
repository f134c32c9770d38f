/** Turns parts of a recording into the events of a diagnosis. */
import { positionText } from '../../../core/code-position.ts';
import { preventedCallText } from '../../steps/file-steps.ts';
import { payloadText } from '../../steps/payload.ts';
import { type Call, decidingCall, fateAt, NEVER } from './calls.ts';
import type { Connection } from './connections.ts';
import type { CauseEvent, Defects, Diagnosis, EventDetail, Obstacle, Stage } from './diagnosis.ts';
import { endsConnections, faultsBehind, faultsOfCrash } from './fault-labels.ts';
import { callQuote, operationLabel, positionIn, replyLabel, resultLabel } from './labels.ts';
import type { Crash, Recording, Request } from './recording.ts';

/** Lets a list of events have conditional members. */
export type Optional = CauseEvent | undefined | false;

/** The first event is the one at which things went wrong. */
export function diagnosis<S extends Stage>(
  [stage, defect]: readonly [S, Defects[S]],
  request: Request | undefined,
  candidates: readonly Optional[],
): Diagnosis {
  return {
    stage,
    defect,
    operation: request && operationLabel(request),
    main: candidates.find((each) => each !== undefined && each !== false)!,
    events: inTimeOrder(candidates),
  };
}

/** Of equal events, only the first is kept. */
export function inTimeOrder(candidates: readonly Optional[]): CauseEvent[] {
  const given = candidates.filter((each) => each !== undefined && each !== false);
  const keys = given.map((each) => `${each.kind} ${each.action} ${'text' in each && each.text}`);
  const events = given.filter((_, i) => keys.indexOf(keys[i]!) === i);
  const isLast = ({ kind }: CauseEvent): number => Number(kind === 'omission');
  return events.sort((a, b) => a.at - b.at || isLast(a) - isLast(b));
}

export function eventAt(run: Recording, node: string, at: number, detail: EventDetail): CauseEvent {
  return { ...detail, node, action: at, at, atMs: run.msAt(at) };
}

export interface CallOptions {
  /** The event has the call's fate at this moment. */
  readonly asOf?: number;
  readonly count?: number;
}

export function callEvent(
  run: Recording,
  call: Call,
  { asOf = NEVER, ...rest }: CallOptions = {},
): CauseEvent {
  const { node, peer, resource, kind, protocol, sent } = call;
  const request = run.requestOf(call);
  // A worker inherits the operation of the last data that it has read, also for unrelated calls.
  const operation = request?.node === node ? operationLabel(request) : undefined;
  if (protocol === 'file') return { ...fileEvent(run, sent), operation };
  const connection = run.connections.get(call.connection);
  if (connection?.ending === 'refused') return disconnectEvent(run, connection, rest.count);
  const fate = fateAt(call, asOf);
  const last = kind === 'write' && call.confirmed < asOf ? decidingCall(call) : call;
  const hasEnded = last.confirmed < asOf && fate !== 'uncommitted';
  // A lost reply may have waited in the server's socket behind a held one, so its packet does not date it.
  const executed = run.wire !== undefined && fate === 'reply-lost' ? call.received : call.answered;
  const effect = fate === 'committed' || fate === 'rolled-back' ? last.answered : executed;
  const at = effect < asOf ? effect : sent;
  const { obstacle, faults } = hindrance(run, last, last.sent, hasEnded ? last.confirmed : asOf);
  const isHindered = !hasEnded && fate !== 'done';
  const isRead = kind === 'read' || call.change === 'takes' || call.isIfAbsent === true;
  const detail: EventDetail = {
    ...callQuote(run, call),
    ...rest,
    kind: 'call',
    peer,
    resource,
    access: protocol === 'other' ? 'message' : isRead ? 'read' : 'write',
    fate,
    asOf,
    isOfCommit: last !== call,
    isLate: !hasEnded && last.confirmed !== NEVER,
    reply: replyLabel(fate === 'rejected' ? last : call),
    obstacle: isHindered ? obstacle : {},
  };
  return { ...eventAt(run, node, at, detail), action: sent, operation, faults: isHindered ? faults : [] };
}

export function replyEvent(run: Recording, call: Call): CauseEvent {
  const detail = {
    ...callQuote(run, call),
    kind: 'reply',
    peer: call.peer,
    reply: replyLabel(call),
  } as const;
  return { ...eventAt(run, call.node, call.confirmed, detail), action: call.sent };
}

/** What stood between a node and its peer in a period. The end of the connection also ends the period. */
function hindrance(
  run: Recording,
  { node, peer, connection }: Pick<Call, 'node' | 'peer' | 'connection'>,
  from: number,
  until: number,
): { readonly obstacle: Obstacle; readonly faults: readonly number[] } {
  const { opened = from, ended = NEVER, ending } = run.connections.get(connection) ?? {};
  const end = Math.min(until, ended + 1);
  const crash = run.crashOf(peer, Math.min(opened, run.lastStart(peer, from)), end);
  if (crash !== undefined)
    return {
      obstacle: { peerCrash: crash.how, ...(ending === 'refused' && { ending }) },
      faults: faultsOfCrash(run, crash),
    };
  const behind = faultsBehind(run, node, peer, from, end);
  const isBroken = ended < until && ending !== 'abandoned';
  // The event cites only the end of a broken connection, so a fault that delayed the call is a further one.
  const isCut = isBroken && ending !== 'timed-out';
  const fault = behind.find(({ index }) => isCut && endsConnections(run.faults[index]!)) ?? behind[0];
  const obstacle = { ending: ended < until ? ending : undefined, fault: isBroken ? undefined : fault };
  return { obstacle, faults: fault === undefined ? [] : [fault.index] };
}

export function disconnectEvent(run: Recording, connection: Connection, count = 1): CauseEvent {
  const { node, peer, ended, calls, opened } = connection;
  const { obstacle, faults } = hindrance(run, connection, calls.at(-1)?.sent ?? opened, NEVER);
  const isAttempt = !connection.isAnswered && calls.every(({ sent }) => sent === opened);
  const site = isAttempt ? positionText(run.actions[opened]!.stack) : undefined;
  return {
    ...eventAt(run, node, ended, { kind: 'disconnect', isAttempt, peer, obstacle, count, site }),
    faults,
  };
}

export function fileEvent(run: Recording, at: number): CauseEvent {
  const { node, call, paths, data, bytes, error, stack } = run.fileActionAt(at);
  const [transfer] = run.callsOf(node, at - 1, at + 1);
  return eventAt(run, node, at, {
    kind: 'file',
    call: bytes === 0 ? 'truncate' : call,
    files: paths.map((path) => run.fileName(node, path)),
    text: data === undefined || run.native.has(node) ? '' : payloadText(data, 'end'),
    site: transfer ? callQuote(run, transfer).site : positionIn(stack),
    error,
    ...(call === 'read' && data?.length === 0 && { isEmpty: true }),
  });
}

/** Undefined if the node never responded. */
export function responseEvent(run: Recording, request: Request): CauseEvent | undefined {
  const { node, responded, outcome, isRead } = request;
  if (responded === NEVER) return undefined;
  const result = isRead && outcome === 'ok' && { result: resultLabel(request) };
  const event = eventAt(run, node, responded, { kind: 'response', outcome, ...result });
  return { ...event, operation: operationLabel(request) };
}

export function crashEvent(run: Recording, crash: Crash | undefined): CauseEvent | undefined {
  if (crash === undefined) return undefined;
  const { node, at, how } = crash;
  const last = run.actions
    .slice(run.lastStart(node, at) + 1, at)
    .findLast((each) => each.node === node && each.kind === 'interrupted');
  const prevented =
    last?.kind === 'interrupted'
      ? { text: preventedCallText(last), site: positionIn(last.stack) }
      : undefined;
  return { ...eventAt(run, node, at, { kind: 'crash', how, prevented }), faults: faultsOfCrash(run, crash) };
}

/** Undefined unless one node handled both requests at the same time. */
export function overlapEvent(run: Recording, one?: Request, other?: Request): CauseEvent | undefined {
  if (one === undefined || other === undefined || one === other) return undefined;
  const [first, second] = one.received < other.received ? [one, other] : [other, one];
  if (first.node !== second.node || second.received > first.responded) return undefined;
  const event = eventAt(run, second.node, second.received, { kind: 'overlap', other: operationLabel(first) });
  return { ...event, operation: operationLabel(second) };
}
