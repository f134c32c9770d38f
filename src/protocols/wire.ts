/** What the decoders of all protocols share: the two streams, the making of calls, and limits on memory. */
import { ByteStream, expectThat, type Parser } from './byte-stream.ts';
import type { Call, DecoderOptions, Protocol, RedisValue, Sender, Session, Span } from './call.ts';
import type { Facts } from './facts.ts';

/** A report shows 20 rows, and whether there are more. */
export const ROWS_MAX = 21;
export const PENDING_MAX = 16_384;
const REMEMBERED_MAX = 4096;

/** A parser that returns makes only its own direction opaque. */
export interface ProtocolDecoder {
  readonly protocol: Protocol;
  requests(): Parser;
  replies(): Parser;
}

/** A call that has not been reported yet. */
export type DraftCall = { -readonly [K in keyof Call]: Call[K] };

export class Wire {
  readonly client = new ByteStream();
  readonly server = new ByteStream();
  readonly session: Session = {};
  readonly options: DecoderOptions;
  readonly keepsValues: boolean;
  hasEnded = false;

  constructor(options: DecoderOptions) {
    this.options = options;
    this.keepsValues = options.omitsValues !== true;
  }

  /** The request is the client's current message. Without facts, the call concerns no data. */
  draft(protocol: Protocol, command: string, facts?: Facts): DraftCall {
    return {
      protocol,
      connection: this.options.connection ?? 0,
      command,
      text: '',
      parameters: [],
      name: facts?.name ?? command,
      facts: facts ?? { name: command, kind: 'other', reads: [], writes: [] },
      isHandshake: false,
      isControl: facts === undefined,
      hasEffect: false,
      transaction: undefined,
      request: { start: this.client.messageStart, end: this.client.offset },
    };
  }

  handshake(protocol: Protocol, command: string): Call {
    const call = this.draft(protocol, command);
    call.isHandshake = true;
    return call;
  }

  /** Extends the reply to what has been read. A new reply begins with the server's current message. */
  extendReply(call: Call): Span {
    if (call.reply === undefined) {
      call.reply = { start: this.server.messageStart, end: this.server.offset };
      this.options.onReply?.(call);
    }
    call.reply.end = this.server.offset;
    return call.reply;
  }

  /** Reports the sender's current message. */
  reportOneWay(sender: Sender, name: string, value?: RedisValue): void {
    const { messageStart, offset } = this[sender];
    this.options.onOneWayMessage?.({ sender, name, value, start: messageStart, end: offset });
  }
}

/** A connection whose requests get no replies becomes opaque. */
export function enqueue<T>(pending: T[], item: T): void {
  expectThat(pending.length < PENDING_MAX);
  pending.push(item);
}

/** A full map forgets its oldest entry. */
export function remember<K, V>(map: Map<K, V>, key: K, value: V): void {
  map.set(key, value);
  if (map.size > REMEMBERED_MAX) map.delete(map.keys().next().value!);
}
