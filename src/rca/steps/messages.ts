/** The messages that programs have sent, and what became of each. Handshakes and segments do not appear. */

import { isInPackage } from '../../core/code-position.ts';
import type { CallStack, Flow, ProgramAction } from '../../core/program-action.ts';
import type { Sender } from '../../protocols/call.ts';
import { type CallMask, Dialogue } from './dialogue.ts';
import type { Frame } from './framing.ts';
import { payloadText } from './payload.ts';

/** Longer than any usual latency of a healthy simulated network. */
export const LATE_NS = 50e6;

export interface Moment {
  /** The index of the action. */
  readonly order: number;
  readonly timeNs: number;
}

interface Receipt extends Moment {
  /** The operations whose promises the data has resumed. */
  readonly resumed?: readonly (number | undefined)[] | undefined;
}

/** How one end of a connection was closed. */
export interface Closing extends Moment {
  readonly error?: string | undefined;
}

export interface Message extends Omit<Frame, 'role' | 'start' | 'end'>, Moment {
  /** `connect` is a connection that carried no data. */
  readonly role: Frame['role'] | 'connect';
  readonly from: string;
  readonly to: string;
  /** Undefined for a message that did not pass through the kernel. */
  readonly connection?: number;
  stack: CallStack;
  operation: number | undefined;
  /** The operation in whose turn a request was sent. Its reply may have resumed another one. */
  sendingOperation?: number | undefined;
  /** When the recipient's program had read all of it. */
  readonly received: Receipt | undefined;
  /** The recipient's program has read only the start of the write that contains it. */
  readonly isPartlyRead?: boolean;
  /** The network has dropped a packet while it was in flight. */
  readonly wasDropped: boolean;
  /** The run ended too soon after it for a receipt or a response to be expected. */
  isCutOff?: boolean;
  /** The sender's end of the connection. */
  readonly closing: Closing | undefined;
  /** Of a request, and of its response. */
  response?: Message;
  request?: Message;
}

type Numbered<K> = Extract<ProgramAction, { kind: K }> & Moment;

/** One end of a connection. */
interface End {
  readonly writes: Numbered<'send'>[];
  /** With the total that it has read so far. */
  readonly reads: (Receipt & { readonly total: number })[];
  readonly drops: Moment[];
  closing?: Closing;
}

interface Connection {
  readonly first: Numbered<'connect' | 'datagram'>;
  readonly opener: End;
  readonly acceptor: End;
  readonly dialogue: Dialogue;
}

/** In the order in which they were sent. */
export function messagesOf(actions: readonly ProgramAction[], mask?: CallMask): Message[] {
  const connections = new Map<number, Connection>();
  const scripts = new Map<string, string>();
  const newEnd = (): End => ({ writes: [], reads: [], drops: [] });
  const endOf = ({ connection, isOpener }: Flow) =>
    connections.get(connection)![isOpener ? 'opener' : 'acceptor'];
  actions.forEach((each, order) => {
    if (!('connection' in each)) return;
    const action = { ...each, order };
    if (action.kind === 'connect' || action.kind === 'datagram')
      connections.set(action.connection, {
        first: action,
        opener: newEnd(),
        acceptor: newEnd(),
        dialogue: new Dialogue(scripts),
      });
    else if (action.kind === 'send') {
      endOf(action).writes.push(action);
      connections.get(action.connection)!.dialogue.write(action.isOpener ? 'client' : 'server', action);
    } else if (action.kind === 'packet-lost') endOf(action).drops.push(action);
    else if (action.kind === 'close') endOf(action).closing = action;
    else if (action.kind === 'receive') {
      const { reads } = endOf(action);
      const { timeNs, bytes, resumed } = action;
      reads.push({ order, timeNs, resumed, total: (reads.at(-1)?.total ?? 0) + bytes });
    }
  });
  if (mask !== undefined) for (const { dialogue } of connections.values()) dialogue.applyMask(mask);
  const messages = [...connections.values()].flatMap(messagesOn).sort((a, b) => a.order - b.order);
  for (const message of messages) message.isCutOff = actions.at(-1)!.timeNs - message.timeNs < LATE_NS;
  restoreQueuedStacks(messages);
  return messages;
}

/**
 * A package sends a command that it has queued, such as the first after a start, without the user's frames.
 * It gets those of the same command of the same work, if only one line sends that.
 */
function restoreQueuedStacks(messages: readonly Message[]): void {
  const keyOf = ({ from, operation, title, body }: Message) => [from, operation, title, body].join(' ');
  const ownFrame = ({ stack }: Message) => stack.find((frame) => !isInPackage(frame));
  const requests = messages.filter(({ role, stack }) => role === 'request' && stack.length > 0);
  const stacks = new Map<string, Map<string, CallStack>>();
  for (const request of requests) {
    const [key, frame] = [keyOf(request), ownFrame(request)];
    if (frame)
      stacks.set(key, (stacks.get(key) ?? new Map()).set(`${frame.file}:${frame.line}`, request.stack));
  }
  for (const request of requests.filter((each) => ownFrame(each) === undefined)) {
    const [stack, ...others] = stacks.get(keyOf(request))?.values() ?? [];
    if (stack !== undefined && others.length === 0) request.stack = stack;
  }
}

function messagesOn({ first, opener, acceptor, dialogue }: Connection): Message[] {
  const { node, peer, order, timeNs, stack, operation } = first;
  const wasDropped = opener.drops.length + acceptor.drops.length > 0;
  const single = {
    from: node,
    to: peer,
    order,
    timeNs,
    stack,
    operation,
    wasDropped,
    closing: opener.closing,
  };
  if (first.kind === 'datagram')
    return [
      {
        ...single,
        role: 'data',
        title: 'UDP',
        body: payloadText(first.data),
        received: acceptor.reads[0],
        isOpaque: true,
      },
    ];
  if (opener.writes.length + acceptor.writes.length === 0) {
    const title = first.port > 0 ? `connect to port ${first.port}` : 'connect to a Unix socket';
    const hasFailed = wasDropped || opener.closing?.error !== undefined;
    return hasFailed ? [{ ...single, role: 'connect', title, body: '', received: undefined }] : [];
  }
  const out = sentBy(dialogue, 'client', opener, acceptor, node, peer);
  const back = sentBy(dialogue, 'server', acceptor, opener, peer, node);
  const requests = new Map(out.map((each) => [each.call, each]));
  const pairs = back.flatMap((response) => {
    const request = response.call && requests.get(response.call);
    return request === undefined ? [] : { request, response };
  });
  const senders = new Map<Receipt | undefined, Set<number | undefined>>();
  for (const { request, response } of pairs)
    senders.set(response.received, (senders.get(response.received) ?? new Set()).add(request.operation));
  for (const { request, response } of pairs) {
    response.request = request;
    request.response = response;
    const owner = ownerOf(request, response, senders.get(response.received)!);
    if (owner !== request.operation)
      request.stack = withoutOtherOperation(request.stack, request.call!.protocol !== 'http');
    request.sendingOperation = request.operation;
    response.operation = request.operation = owner;
  }
  return [...out, ...back];
}

/**
 * A pool with callbacks sends a waiting request in the turn of the operation that releases the connection.
 * The request belongs to the operation that has awaited its response. `senders` are the operations whose
 * responses arrived with this one; they were resumed by their own.
 */
function ownerOf(
  { operation }: Message,
  { received }: Message,
  senders: ReadonlySet<number | undefined>,
): number | undefined {
  const resumed = received?.resumed ?? [];
  return resumed.includes(operation)
    ? operation
    : (resumed.findLast((each) => each !== undefined && !senders.has(each)) ?? operation);
}

/**
 * A connection pool sends a queued request when another operation releases its connection. The user's frames
 * on the stack then belong to that other operation, so this function keeps only the frames of packages.
 * It assumes that every database query is sent by a package.
 */
function withoutOtherOperation(stack: CallStack, isOfDatabase: boolean): CallStack {
  const isSentByPackage = isOfDatabase || (stack.length > 0 && isInPackage(stack[0]!));
  return isSentByPackage ? stack.filter(isInPackage) : stack;
}

function sentBy(
  dialogue: Dialogue,
  sender: Sender,
  own: End,
  other: End,
  from: string,
  to: string,
): Message[] {
  let read = 0;
  const total = other.reads.at(-1)?.total ?? 0;
  const framer = dialogue.framers[sender];
  return dialogue.frames(sender).map((frame) => {
    const { order, timeNs, stack, operation, connection } = own.writes[framer.writeAt(frame.start)]!;
    while (read < other.reads.length && other.reads[read]!.total < frame.end) read++;
    const received = other.reads[read];
    // It may also wait behind an earlier packet that is being retransmitted.
    const previous = other.reads[read - 1]?.order ?? -1;
    const untilOrder = received?.order ?? Number.POSITIVE_INFINITY;
    const wasDropped = own.drops.some(
      (drop) => drop.order > Math.min(order, previous) && drop.order < untilOrder,
    );
    return {
      ...frame,
      from,
      to,
      connection,
      order,
      timeNs,
      stack,
      operation,
      received,
      isPartlyRead: !received && total > 0 && framer.writeAt(total - 1) >= framer.writeAt(frame.start),
      wasDropped,
      closing: own.closing,
    };
  });
}
