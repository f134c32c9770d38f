/** The messages that the drivers of brokers send and receive. */
import type { Response, Step } from './protocol.ts';
import { fillData, fillText, type Variables } from './template.ts';

/** The default name of a topic or a queue. */
export const DESTINATION = 'faultline';

export const ACCEPTED: Response = { isSuccess: true, body: null, text: 'accepted' };
export const NO_MESSAGE: Response = { isSuccess: true, body: null, text: 'no message' };

/** Undefined for a step that receives. */
export function payloadOf({ json, body }: Step, variables: Variables): string | undefined {
  if (json !== undefined) return JSON.stringify(fillData(json, variables));
  return body === undefined ? undefined : fillText(body, variables);
}

/** The body stays text, so that an empty or damaged message is not taken for an empty queue. */
export function received(payload: Buffer): Response {
  const text = payload.toString();
  return { isSuccess: true, body: text, text };
}
