/** The cause of a log event, described the same way in the simulator and on real deployments. */
import type { NodeId } from '../core/node.ts';
import { messageKind } from '../core/sent-message.ts';
import type { LogEvent } from './env.ts';

/** The source of a callback: a timer (its delay in milliseconds), the disk, or the host, as at startup. */
export type Caller = number | 'disk' | 'host';

/** `what` is the message if there is a sender, and otherwise the `Caller`. */
export function withCause(event: LogEvent, from: NodeId | null, what: unknown): LogEvent {
  if ('cause' in event || (from === null && what === 'host')) return event;
  // Several times as fast as a spread, given events of many shapes.
  return Object.assign({}, event, { cause: causeText(from, what) });
}

function causeText(from: NodeId | null, what: unknown): string {
  if (from !== null) return `${messageKind(what)} from ${from}`;
  return what === 'disk' ? 'disk' : `timer of ${what} ms`;
}
