/** What has led a program to an event of its log; told in the same words in the simulator and for real. */
import type { NodeId } from '../core/node.ts';
import { messageKind } from '../core/sent-message.ts';
import type { LogEvent } from './env.ts';

/** Who calls back: a timer of so many whole milliseconds, the disk, or the host, as at the start. */
export type Caller = number | 'disk' | 'host';

/** `what` is the message that came `from` somebody, or else the `Caller`. */
export function withCause(event: LogEvent, from: NodeId | null, what: unknown): LogEvent {
  if ('cause' in event || (from === null && what === 'host')) return event;
  if (from !== null) return { ...event, cause: `${messageKind(what)} from ${from}` };
  return { ...event, cause: what === 'disk' ? 'disk' : `timer of ${what} ms` };
}
