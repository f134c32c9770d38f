/**
 * Decodes PostgreSQL's frontend/backend protocol, version 3. A call is a simple query, or an Execute with the
 * messages that lead up to it and the Sync that follows it. Other messages before a Flush or a Sync form a
 * call that runs nothing, such as `prepare`.
 */
import { type ByteStream, expectThat, Fields, KEPT_BYTES_MAX, type Parser } from './byte-stream.ts';
import type { Call, CallError, SqlResult, Value } from './call.ts';
import { SqlCalls } from './sql-calls.ts';
import { enqueue, PENDING_MAX, type ProtocolDecoder, ROWS_MAX, remember, type Wire } from './wire.ts';

const MAJOR_VERSION = 3;
const HEADER_BYTES = 5;
const STARTUP_HEADER_BYTES = 8;
const STARTUP_BYTES_MAX = 10_000;
/** These codes take the place of the version in a startup packet. */
const SPECIAL_REQUESTS: Readonly<Record<number, string>> = {
  80877102: 'CancelRequest',
  80877103: 'SSLRequest',
  80877104: 'GSSENCRequest',
};
const CLIENT_TYPES = 'QPBEDCHSFpXdcf';
const SERVER_TYPES = '123ACDEGHIKNRSTVWZcdnstv';
/** Parse, Bind, Close and Describe each get one of these. */
const ACKNOWLEDGMENTS = '123Tn';
/** CommandComplete, EmptyQueryResponse and PortalSuspended. */
const RESULT_ENDS = 'CIs';
const ONE_WAY_NAMES: Readonly<Record<string, string>> = {
  X: 'Terminate',
  d: 'CopyData',
  c: 'CopyDone',
  f: 'CopyFail',
  E: 'error',
  N: 'notice',
};
/** The client does not respond to AuthenticationOk and AuthenticationSASLFinal. */
const FINAL_AUTHENTICATIONS: readonly number[] = [0, 12];
/** The sizes of `int8`, `int2` and `int4`, by the OID of the type. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 20: 8, 21: 2, 23: 4 };
const BINARY_FORMAT = 1;

interface PreparedStatement {
  readonly text: string;
  /** The OIDs of the parameters, as the client has declared them or the server has described them. */
  types: readonly number[];
}

/** What the server has yet to send for a call. An Execute and its Sync have one entry each. */
interface Pending {
  readonly call: Call;
  /** ReadyForQuery ends both `ready` and `sync`. A number counts acknowledgments. */
  until: 'byte' | 'result' | 'ready' | 'sync' | number;
  /** How many CopyDone and CopyFail messages the client had sent before. */
  readonly copies: number;
  /** The statements whose ParameterDescription is due. */
  readonly described: (PreparedStatement | undefined)[];
  readonly results: SqlResult[];
  rows?: Value[][] | undefined;
  rowCount: number;
  error?: CallError;
  isCopyIn?: boolean;
}

/** A Kafka request can start with the same numbers, so a startup packet must also name a user. */
export function* startsPostgres(client: ByteStream): Parser<boolean> {
  if (client.byteAt(0) !== 0) return false;
  while (client.available < STARTUP_HEADER_BYTES) yield;
  const [length, code] = [client.int32At(0), client.int32At(4)];
  if (length < STARTUP_HEADER_BYTES || length > STARTUP_BYTES_MAX) return false;
  if (code >> 16 !== MAJOR_VERSION) return code in SPECIAL_REQUESTS;
  while (client.available < length) yield;
  return startupUser(client.peek(length)) !== undefined;
}

export class PostgresDecoder implements ProtocolDecoder {
  readonly protocol = 'postgres';
  readonly #wire: Wire;
  readonly #sql: SqlCalls;
  readonly #pending: Pending[] = [];
  readonly #statements = new Map<string, PreparedStatement>();
  readonly #portals = new Map<string, { text: string | undefined; parameters: Value[] }>();
  /** The number of messages that belong to no call yet, and the SQL that they have parsed. */
  #unassigned = 0;
  #parsed: string | undefined;
  readonly #described: Pending['described'] = [];
  #copies = 0;
  /** The writes outside a transaction that the next Sync commits together. */
  #uncommitted: Call[] = [];
  /** After this error, the server skips all messages up to a Sync. */
  #skipCause: CallError | undefined;

  constructor(wire: Wire) {
    this.#wire = wire;
    this.#sql = new SqlCalls(wire, 'postgres');
  }

  *requests(): Parser {
    const { client } = this.#wire;
    yield* this.#startup();
    for (;;) {
      if (this.#unassigned === 0) client.startMessage();
      while (client.available < HEADER_BYTES) yield;
      const type = String.fromCharCode(client.byteAt(0));
      expectThat(CLIENT_TYPES.includes(type));
      const body = yield* takeBody(client, 'QPBDEC'.includes(type));
      this.#onClientMessage(type, new Fields(body));
    }
  }

  *replies(): Parser {
    const wire = this.#wire;
    const { server } = wire;
    for (;;) {
      server.startMessage();
      // The server can reject a Parse before the client has written the rest of that call.
      while (server.available === 0 || (this.#pending.length === 0 && this.#unassigned > 0)) yield;
      this.#skipToSync();
      const type = String.fromCharCode(server.byteAt(0));
      expectThat(SERVER_TYPES.includes(type));
      const pending = type === 'A' ? undefined : this.#pending[0];
      if (pending !== undefined) wire.extendReply(pending.call);
      if (pending?.until === 'byte' && type !== 'E') {
        server.advance(1);
        this.#complete(pending);
        server.startMessage();
        // Any other response starts encryption.
        expectThat(type === 'N');
        continue;
      }
      while (server.available < HEADER_BYTES) yield;
      const fields = new Fields(yield* takeBody(server, wire.keepsValues || 'CEKRZ'.includes(type)));
      if (pending === undefined) this.#onUnrequested(type, fields);
      else this.#onReplyMessage(type, fields, pending);
    }
  }

  *#startup(): Parser {
    const { client, session } = this.#wire;
    while (session.user === undefined) {
      client.startMessage();
      while (client.available === 0) yield;
      expectThat(yield* startsPostgres(client));
      const special = SPECIAL_REQUESTS[client.int32At(4)];
      const packet = yield* client.take(client.int32At(0));
      if (special === undefined) session.user = startupUser(packet);
      if (special === 'CancelRequest') this.#wire.reportOneWay('client', special);
      else this.#send(this.#wire.handshake('postgres', special ?? 'startup'), special ? 'byte' : 'ready');
    }
  }

  #onClientMessage(type: string, fields: Fields): void {
    if (type === 'Q') this.#send(this.#sql.query(fields.string()), 'ready');
    else if (type === 'E') {
      const portal = this.#portals.get(fields.string());
      this.#send(this.#sql.query(portal?.text, portal?.parameters), 'result');
    } else if (type === 'S' || type === 'H') this.#onSyncOrFlush(type === 'S');
    else if ('PBDC'.includes(type)) this.#onPreparation(type, fields);
    else if (type === 'F') this.#send(this.#sql.query(undefined), 'ready');
    else if (type === 'p') this.#send(this.#wire.handshake('postgres', 'password'), 'ready');
    else {
      if (type === 'c' || type === 'f') this.#copies++;
      this.#wire.reportOneWay('client', ONE_WAY_NAMES[type]!);
    }
  }

  #onPreparation(type: string, fields: Fields): void {
    this.#unassigned++;
    const name = fields.string();
    if (type === 'D') {
      if (name.startsWith('S') && this.#described.length < PENDING_MAX)
        this.#described.push(this.#statements.get(name.slice(1)));
    } else if (type === 'P') {
      this.#parsed = fields.string();
      remember(this.#statements, name, { text: this.#parsed, types: readIntegers(fields, 4) });
    } else if (type === 'B') {
      const { text, types = [] } = this.#statements.get(fields.string()) ?? {};
      remember(this.#portals, name, {
        text,
        parameters: this.#wire.keepsValues ? readParameters(fields, types) : [],
      });
    } else (name.startsWith('S') ? this.#statements : this.#portals).delete(name.slice(1));
  }

  #onSyncOrFlush(isSync: boolean): void {
    const { client } = this.#wire;
    const last = this.#pending.at(-1);
    const followsExecute = last?.until === 'result' && last.call.request.end === client.messageStart;
    if (followsExecute && (isSync ? this.#parsed === undefined : this.#unassigned === 0)) {
      last.call.request.end = client.offset;
      if (isSync) this.#await(last.call, 'sync');
    } else if (isSync || this.#unassigned > 0) {
      const command = isSync ? 'Sync' : 'Flush';
      const call = this.#wire.draft('postgres', this.#parsed === undefined ? command : 'prepare');
      call.text = this.#parsed ?? '';
      this.#send(call, isSync ? 'sync' : this.#unassigned);
    } else this.#wire.reportOneWay('client', 'Flush');
  }

  #send(call: Call, until: Pending['until']): void {
    this.#await(call, until);
    this.#wire.options.onRequest?.(call);
  }

  #await(call: Call, until: Pending['until']): void {
    const described = this.#described.splice(0);
    enqueue(this.#pending, { call, until, copies: this.#copies, described, results: [], rowCount: 0 });
    this.#unassigned = 0;
    this.#parsed = undefined;
  }

  #onUnrequested(type: string, fields: Fields): void {
    if (type === 'A') {
      fields.take(4);
      this.#wire.reportOneWay('server', 'NOTIFY', [
        Buffer.from(fields.string()),
        Buffer.from(fields.string()),
      ]);
    } else {
      const error = type === 'E' || type === 'N' ? readError(fields) : undefined;
      this.#wire.reportOneWay('server', ONE_WAY_NAMES[type] ?? 'status', error);
    }
  }

  #onReplyMessage(type: string, fields: Fields, pending: Pending): void {
    this.#wire.extendReply(pending.call);
    if (type === 'T' || type === 'D') pending.rows ??= [];
    if (type === 'D') {
      if (++pending.rowCount <= ROWS_MAX && this.#wire.keepsValues) pending.rows!.push(readValues(fields));
    } else if (ACKNOWLEDGMENTS.includes(type)) {
      if (typeof pending.until === 'number' && --pending.until === 0) this.#complete(pending);
    } else if (RESULT_ENDS.includes(type)) this.#onResult(fields.string() || undefined, pending);
    else if (type === 'Z') {
      expectThat(pending.until === 'ready' || pending.until === 'sync');
      this.#skipCause = undefined;
      this.#uncommitted = [];
      this.#complete(pending);
      if (this.#pending.length === 0) this.#sql.onStatus(pending.call, fields.string() !== 'I');
    } else if (type === 'E') this.#onError(readError(fields), pending);
    else if (type === 'K') this.#wire.session.id = fields.bigEndian(4);
    else if (type === 'G') pending.isCopyIn = true;
    else if (type === 't') {
      const statement = pending.described.shift();
      if (statement !== undefined) statement.types = readIntegers(fields, 4);
    }
    // Replication starts, or the server waits for a password.
    else if (type === 'W' || (type === 'R' && !FINAL_AUTHENTICATIONS.includes(fields.bigEndian(4))))
      this.#complete(pending);
  }

  #onResult(tag: string | undefined, pending: Pending): void {
    const count = Number(tag?.slice(tag.lastIndexOf(' ') + 1)) || pending.rowCount;
    const rows = pending.rows ?? (tag?.startsWith('SELECT ') ? [] : undefined);
    if (pending.results.length < ROWS_MAX) pending.results.push({ tag, count, rows });
    pending.rows = undefined;
    pending.rowCount = 0;
    const { call, until } = pending;
    if (call.facts.kind === 'commit') this.#uncommitted = [];
    else if (until === 'result' && call.hasEffect && this.#uncommitted.length < PENDING_MAX)
      this.#uncommitted.push(call);
    if (until === 'result') this.#complete(pending);
  }

  #onError(error: CallError, pending: Pending): void {
    pending.error = error;
    for (const call of this.#uncommitted.splice(0)) call.outcome = { error };
    // After a fatal error, the server closes the connection.
    if (error.severity === 'FATAL' || error.severity === 'PANIC') this.#complete(pending);
    else if (pending.until !== 'ready' && pending.until !== 'sync') {
      this.#complete(pending);
      this.#skipCause = error;
      this.#skipToSync();
    }
  }

  /** A skipped call has an empty reply, which is not reported. */
  #skipToSync(): void {
    const { offset } = this.#wire.server;
    while (this.#skipCause !== undefined && this.#pending.length > 0 && this.#pending[0]!.until !== 'sync') {
      const { call } = this.#pending.shift()!;
      call.reply = { start: offset, end: offset };
      call.outcome = { error: this.#skipCause, isSkipped: true };
    }
  }

  #complete({ call, results, error, isCopyIn, copies }: Pending): void {
    this.#pending.shift();
    this.#wire.extendReply(call);
    // The commit at a Sync can fail after the Execute has succeeded.
    if (call.outcome === undefined || error !== undefined) call.outcome = { results, error };
    // The server ignores a Sync that precedes the end of the data.
    while (isCopyIn && this.#pending[0]?.until === 'sync' && this.#pending[0].copies === copies)
      this.#pending.shift();
  }
}

/** The header must be available. */
function takeBody(stream: ByteStream, isNeeded: boolean): Parser<Buffer> {
  const length = stream.int32At(1) - 4;
  expectThat(length >= 0);
  stream.advance(HEADER_BYTES);
  return stream.take(length, isNeeded ? KEPT_BYTES_MAX : 0);
}

function startupUser(packet: Buffer): string | undefined {
  const fields = new Fields(packet, STARTUP_HEADER_BYTES);
  for (let name = fields.string(); name !== ''; name = fields.string()) {
    const value = fields.string();
    if (name === 'user') return value;
  }
  return undefined;
}

/** The format codes precede the values, and a single code applies to all. Binary integers become text. */
function readParameters(fields: Fields, types: readonly number[]): Value[] {
  const formats = readIntegers(fields, 2);
  return readValues(fields).map((value, i) => {
    const isBinary = formats[formats.length === 1 ? 0 : i] === BINARY_FORMAT;
    if (!isBinary || value === null || value.length !== INTEGER_BYTES[types[i] ?? 0]) return value;
    const bits = BigInt(`0x${Buffer.from(value).toString('hex')}`);
    return Buffer.from(String(BigInt.asIntN(8 * value.length, bits)));
  });
}

/** Reads a list that starts with its length. */
function readIntegers(fields: Fields, bytes: 2 | 4): number[] {
  const integers: number[] = [];
  for (let left = fields.bigEndian(2); left > 0 && !fields.isAtEnd; left--)
    integers.push(fields.bigEndian(bytes));
  return integers;
}

function readValues(fields: Fields): Value[] {
  const values: Value[] = [];
  for (let left = fields.bigEndian(2); left > 0 && !fields.isAtEnd; left--) {
    const length = fields.bigEndian(4);
    values.push(length < 0 ? null : fields.take(length));
  }
  return values;
}

function readError(fields: Fields): CallError {
  const parts: Record<string, string> = {};
  for (let key = fields.byte(); key !== 0; key = fields.byte())
    parts[String.fromCharCode(key)] = fields.string();
  return { code: parts.C ?? '', message: parts.M ?? '', severity: parts.V ?? parts.S };
}
