/** The steps of messages. A prompt response shares the step of its request; a late arrival gets its own. */
import { at, type Draft } from './draft.ts';
import { LATE_NS, type Message } from './messages.ts';

export function messageText({ title, body }: Pick<Message, 'title' | 'body'>): string {
  return `${title} ${body}`.trim();
}

export function isLate({ timeNs, received }: Message): boolean {
  return received !== undefined && received.timeNs - timeNs > LATE_NS;
}

/** `others` are the steps that are not messages, in order. They already show the sending of `absorbed`. */
export function messageSteps(
  messages: readonly Message[],
  others: readonly Draft[],
  absorbed: ReadonlySet<Message>,
): Draft[] {
  const merged = new Set<Message>();
  return messages.flatMap((message) => {
    if (merged.has(message)) return [];
    if (absorbed.has(message)) return receipts(message);
    const { response } = message;
    if (response === undefined || !isPrompt(message, response, others))
      return [sentStep(message), ...receipts(message)];
    merged.add(response);
    const routine = message.isHandshake === true && { isRoutine: true as const };
    return [{ ...sentStep(message), response: messageText(response), ...routine }];
  });
}

/** Nothing else happened on either node meanwhile, so one step hides no order. */
function isPrompt(request: Message, { received }: Message, others: readonly Draft[]): boolean {
  if (received === undefined || received.timeNs - request.timeNs > LATE_NS) return false;
  const isInvolved = (lane: string) => lane === request.from || lane === request.to;
  for (let i = firstAfter(others, request.order); (others[i]?.order ?? received.order) < received.order; i++)
    if (others[i]!.lanes.some(isInvolved)) return false;
  return true;
}

function firstAfter(steps: readonly Draft[], order: number): number {
  let [low, high] = [0, steps.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (steps[middle]!.order > order) high = middle;
    else low = middle + 1;
  }
  return low;
}

function titleOf({ role, title, request }: Message): string {
  return request === undefined || role !== 'response' ? title : `reply to ${request.title}: ${title}`.trim();
}

function sentStep(message: Message): Draft {
  const { from, to, order, timeNs, stack, body, parametersAt, received, request, response } = message;
  return {
    kind: 'message',
    order,
    atMs: timeNs / 1e6,
    lanes: [from, to],
    title: titleOf(message),
    body,
    ...(parametersAt !== undefined && { parametersAt }),
    notes: fateOf(message),
    receivedMs: received === undefined ? null : received.timeNs / 1e6,
    stack,
    operation: (request ?? message).operation,
    ...(message.call && { call: message.call }),
    ...(message.role === 'connect' && { isConnect: true }),
    ...(message.role === 'data' && message.isHandshake && { isRoutine: true }),
    ...(response && { laterResponse: messageText(response) }),
    ...(request && !isLate(request) && !isLate(message) && { requestOrder: request.order }),
  };
}

function receipts(message: Message): Draft[] {
  if (!isLate(message)) return [];
  const { from, to, timeNs, body, parametersAt, closing } = message;
  const received = message.received!;
  const isAbandoned = closing !== undefined && closing.order < received.order && message.role === 'request';
  const abandoned = isAbandoned ? `, and closed the connection at ${at(closing.timeNs)}` : '';
  return [
    {
      kind: 'receipt',
      order: received.order,
      atMs: received.timeNs / 1e6,
      lanes: [to],
      sender: from,
      title: `receives ${titleOf(message)}`.trim(),
      body,
      ...(parametersAt !== undefined && { parametersAt }),
      notes: [`${from} sent it at ${at(timeNs)}${abandoned}`],
      stack: [],
      operation: (message.request ?? message).operation,
    },
  ];
}

export function fateOf(message: Message): string[] {
  const { role, from, received, wasDropped, closing, response } = message;
  const closed = closing === undefined ? [] : [closedText(from, closing.error, closing.timeNs)];
  if (role === 'connect') return [...(wasDropped ? ['packets dropped'] : []), ...closed];
  if (message.isCutOff && !wasDropped && closing?.error === undefined && received === undefined)
    return ['in flight at the end of the run'];
  if (received === undefined)
    return [
      wasDropped ? 'dropped, never received' : 'never received',
      ...(role === 'response' ? [] : closed),
    ];
  const late = isLate(message)
    ? [`${wasDropped ? 'dropped and retransmitted, ' : ''}received only at ${at(received.timeNs)}`]
    : [];
  if (role !== 'request' || response?.received !== undefined || message.isCutOff) return late;
  return [...late, response === undefined ? 'no response' : 'its response never arrived', ...closed];
}

function closedText(node: string, error: string | undefined, timeNs: number): string {
  return error === undefined ? `${node} closed the connection at ${at(timeNs)}` : `${error} at ${at(timeNs)}`;
}
