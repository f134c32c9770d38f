/** What a decoder makes of the bytes of a connection: calls, their outcomes, and other messages. */
import type { Facts } from './facts.ts';

export type Protocol = 'postgres' | 'mysql' | 'redis' | 'http';

/** The client is the end that opened the connection. */
export type Sender = 'client' | 'server';

/** Offsets in the stream of one sender. `end` grows until the message is complete. */
export interface Span {
  readonly start: number;
  end: number;
}

/** A number is given as text, except for PostgreSQL's binary rows and fractions. A huge value is cut off. */
export type Value = Uint8Array | null;

/** A Redis map is a list of alternating keys and values. */
export type RedisValue = Value | CallError | readonly RedisValue[];

export interface CallError {
  /** PostgreSQL's SQLSTATE, MySQL's error number, the first word of a Redis error, or an HTTP status. */
  readonly code: string;
  readonly message: string;
  /** Only PostgreSQL has one: `ERROR`, `FATAL` or `PANIC`. */
  readonly severity?: string | undefined;
}

/** The result of one SQL statement. */
export interface SqlResult {
  /** PostgreSQL's command tag, such as `UPDATE 1`. */
  readonly tag?: string | undefined;
  /** The number of rows that the statement returned or changed. */
  readonly count: number;
  /** The first rows. Undefined if the statement has no result set. */
  readonly rows?: readonly (readonly Value[])[] | undefined;
}

export interface Outcome {
  /** A write in a PostgreSQL pipeline also gets the error of a later call that has rolled it back. */
  readonly error?: CallError | undefined;
  /** PostgreSQL did not run the call, because an earlier one before the same Sync had failed with `error`. */
  readonly isSkipped?: boolean;
  readonly results?: readonly SqlResult[];
  /** Redis's reply. For a queued command, EXEC replaces `QUEUED` with the command's own result. */
  readonly value?: RedisValue;
}

export interface HttpMessage {
  /** Only a response has one. */
  readonly status?: number | undefined;
  /** By lowercase name, without those that carry credentials. */
  readonly headers: ReadonlyMap<string, string>;
  /** The start of the body: one part, or one for each chunk. The last chunk is empty. */
  readonly body: (Span & { readonly data: Uint8Array })[];
  /** The offset at which the head ends. */
  readonly headEnd: number;
}

/** The calls of one transaction share this object. */
export interface Transaction {
  readonly begin: Call;
  /** The commit, the rollback, or the call after which the server reported the end. */
  end?: Call;
}

/** A request, to which the decoder adds the reply when that arrives. */
export interface Call {
  readonly protocol: Protocol;
  readonly connection: number;
  /**
   * A Redis command in uppercase, or an HTTP method. In SQL, `query` runs `text`, prepared or not, and the
   * others are `prepare`, `startup`, `password`, `ping` and so on.
   */
  readonly command: string;
  /** The SQL, the target of an HTTP request, or the source of a Redis script, also one called by its SHA. */
  readonly text: string;
  /** The parameters of the SQL, or the arguments of a Redis command up to a possible credential. */
  readonly parameters: readonly Value[];
  /** The request without its values, such as `SET lock:*`. */
  readonly name: string;
  /** What the call reads and writes. */
  readonly facts: Facts;
  /** The call sets up the connection. It has no text and no parameters. */
  readonly isHandshake: boolean;
  /** The call concerns no data. Examples are a handshake, a ping, a prepare and Redis's MULTI. */
  readonly isControl: boolean;
  /** False if the call only reads, or is SQL inside a transaction that has yet to commit. */
  readonly hasEffect: boolean;
  readonly transaction: Transaction | undefined;
  readonly request: Span;
  /** Set when the reply begins. */
  reply?: Span;
  /** Set when the reply is complete. */
  outcome?: Outcome;
  readonly httpRequest?: HttpMessage;
  httpResponse?: HttpMessage;
}

/** A message that is neither a request with a reply nor such a reply. */
export interface OneWayMessage extends Span {
  readonly sender: Sender;
  /** Such as `NOTIFY`, `push`, `CopyData` or `Terminate`. */
  readonly name: string;
  readonly value?: RedisValue | undefined;
}

/** The decoder calls these during the write that causes them. */
export interface CallListener {
  /** The request is known. The body of an HTTP request may still follow. */
  onRequest?(call: Call): void;
  /** The reply has begun, at `call.reply.start`. */
  onReply?(call: Call): void;
  onOneWayMessage?(message: OneWayMessage): void;
}

export interface DecoderOptions extends CallListener {
  /** Identifies the connection in its calls. Default: 0. */
  readonly connection?: number;
  /** Saves time and memory: the calls get no SQL parameters, rows, scripts, Redis replies or HTTP bodies. */
  readonly omitsValues?: boolean;
  /** The sources of Redis scripts by SHA. Connections to one server should share this map. */
  readonly scripts?: Map<string, string>;
}

/** What the handshake of a SQL connection has shown. */
export interface Session {
  user?: string | undefined;
  /** PostgreSQL's process id or MySQL's connection id, which the server's log lines also have. */
  id?: number;
}
