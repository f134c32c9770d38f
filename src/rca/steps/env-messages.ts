/** The messages of programs on `Env` and of Maelstrom nodes, which need no framing. */
import type { ProgramAction } from '../../core/program-action.ts';
import { messageParts } from '../plain-text.ts';
import { LATE_NS, type Message, type Moment } from './messages.ts';
import { limited } from './payload.ts';

/** All clients have this name, as they do on the kernel. Their steps are named after their operations. */
const CLIENT = 'client';

/** In the order in which they were sent. */
export function envMessagesOf(actions: readonly ProgramAction[]): Message[] {
  const receipts = new Map<number, Moment>();
  const completions = new Map<number | undefined, number>();
  actions.forEach((action, order) => {
    if (action.kind === 'history' && !completions.has(action.operation))
      completions.set(action.operation, order);
    if (action.kind === 'delivery' && !receipts.has(action.id))
      receipts.set(action.id, { order, timeNs: action.timeNs });
  });
  /** Of each operation and node. If requests overlap, no reply can be matched with one of them. */
  const exchanges = new Map<string, { request: Message | undefined; unanswered: number }>();
  return actions.flatMap((action, order) => {
    if (action.kind !== 'message') return [];
    const { node, peer, client, timeNs, stack, operation } = action;
    let parts: ReturnType<typeof messageParts> | undefined;
    // A long run has many messages that no step shows.
    const partsOf = () => (parts ??= messageParts(action.message));
    const message: Message = {
      get title() {
        return partsOf().title;
      },
      get body() {
        return limited(partsOf().body);
      },
      role: 'data',
      from: client === node ? CLIENT : node,
      to: client === peer ? CLIENT : peer,
      ...{ order, timeNs, stack, operation },
      received: receipts.get(action.id),
      wasDropped: action.isBlocked,
      isCutOff: actions.at(-1)!.timeNs - timeNs < LATE_NS,
      closing: undefined,
    };
    if (operation === undefined || client === undefined) return [message];
    const key = `${operation} ${client === node ? peer : node}`;
    const { request, unanswered = 0 } = exchanges.get(key) ?? {};
    if (client === node) {
      if (message.received !== undefined)
        exchanges.set(key, { request: unanswered === 0 ? message : undefined, unanswered: unanswered + 1 });
      return [message];
    }
    exchanges.set(key, { request, unanswered: Math.max(0, unanswered - 1) });
    if (request?.received === undefined || request.received.order > order) return [message];
    // A node may send a notification first. The response is the last message before the completion.
    const isInTime = (message.received?.order ?? actions.length) < (completions.get(operation) ?? 0);
    if (request.response === undefined || isInTime) {
      delete request.response?.request;
      request.response = message;
      message.request = request;
    }
    return [message];
  });
}
