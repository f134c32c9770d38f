/** What a protocol provides for change feeds: one request, which the server answers with many messages. */
import type { Response } from './protocol.ts';

export interface StreamListener {
  /** The server has accepted the request. */
  onOpen(): void;
  /** Receives only complete messages. A rejection of the request is a message without `isSuccess`. */
  onMessage(message: Response): void;
  /** The stream has ended. Any later call of the listener is ignored. */
  onEnd(error?: unknown): void;
}

/** A stream has a connection of its own, and ends when that connection is closed. */
export interface Stream {
  /** The request for messages. It has no headers. */
  readonly text: string;
  /** Sends a further message. It does nothing before `onOpen`, and is absent on a one-way transport. */
  send?(data: unknown): void;
}
