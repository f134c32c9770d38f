/**
 * Turns the bytes of one connection into calls. The first bytes select the protocol. From the first message
 * that cannot be decoded, such as TLS, the connection is opaque: the decoder ignores its bytes.
 */
import { type ByteStream, expectThat, KEPT_BYTES_MAX, type Parser, Undecodable } from './byte-stream.ts';
import type { DecoderOptions, Protocol, Sender, Session } from './call.ts';
import { HttpDecoder, startsHttp } from './http.ts';
import { MysqlDecoder, startsMysql } from './mysql.ts';
import { PostgresDecoder, startsPostgres } from './postgres.ts';
import { RedisDecoder, startsRedis } from './redis.ts';
import { type ProtocolDecoder, Wire } from './wire.ts';

const PROXY_V2 = '\r\n\r\n\0\r\nQUIT\n';
const PROXY_V2_HEADER_BYTES = 16;

export class ConnectionDecoder {
  readonly #wire: Wire;
  /** An opaque direction has no parser. */
  readonly #parsers: Record<Sender, Parser | undefined>;
  #decoder: ProtocolDecoder | undefined;

  constructor(options: DecoderOptions = {}) {
    this.#wire = new Wire(options);
    this.#parsers = { client: this.#requests(), server: this.#replies() };
  }

  /** Undefined until the protocol is recognized. */
  get protocol(): Protocol | undefined {
    return this.#decoder?.protocol;
  }

  get session(): Session {
    return this.#wire.session;
  }

  /** Where the decoded bytes of each direction end, once a direction is opaque. */
  get opaqueFrom(): Record<Sender, number> | undefined {
    if (!this.isOpaque('client') && !this.isOpaque('server')) return undefined;
    return { client: this.#wire.client.messageStart, server: this.#wire.server.messageStart };
  }

  /** The bytes that wait for the rest of their message. */
  get bufferedBytes(): number {
    return this.#wire.client.available + this.#wire.server.available;
  }

  /** In replication, only the server's direction is opaque, and later calls get no replies. */
  isOpaque(sender: Sender): boolean {
    return this.#parsers[sender] === undefined;
  }

  /** Takes the writes of both ends in time order. The caller must not modify `data` afterwards. */
  write(sender: Sender, data: Uint8Array): void {
    if (this.isOpaque(sender) || data.length === 0) return;
    this.#wire[sender].push(data);
    this.#resume(sender);
  }

  /** The server has closed the connection, which completes an HTTP response without a length. */
  end(): void {
    this.#wire.hasEnded = true;
    this.#resume('server');
  }

  #resume(sender: Sender): void {
    try {
      if (this.#parsers[sender]?.next().done) this.#makeOpaque(sender);
      expectThat(this.#wire[sender].available <= KEPT_BYTES_MAX);
    } catch (error) {
      if (!(error instanceof Undecodable)) throw error;
      this.#makeOpaque('client');
      this.#makeOpaque('server');
    }
  }

  #makeOpaque(sender: Sender): void {
    this.#parsers[sender] = undefined;
    this.#wire[sender].advance(this.#wire[sender].available);
  }

  *#requests(): Parser {
    const wire = this.#wire;
    if (this.#decoder === undefined) yield* skipProxyHeader(wire.client);
    while (wire.client.available === 0) yield;
    if (this.#decoder === undefined) {
      if (yield* startsPostgres(wire.client)) this.#decoder ??= new PostgresDecoder(wire);
      else if (yield* startsRedis(wire.client)) this.#decoder ??= new RedisDecoder(wire);
      else if (yield* startsHttp(wire.client)) this.#decoder ??= new HttpDecoder(wire);
    }
    expectThat(this.#decoder !== undefined);
    yield* this.#decoder.requests();
  }

  *#replies(): Parser {
    if (this.#decoder === undefined) {
      // Only MySQL's server sends first.
      expectThat(yield* startsMysql(this.#wire.server));
      this.#decoder ??= new MysqlDecoder(this.#wire);
    }
    yield* this.#decoder.replies();
  }
}

/** A load balancer may send the client's address first, in version 1 or 2 of the PROXY protocol. */
function* skipProxyHeader(client: ByteStream): Parser {
  if (yield* startsWith(client, 'PROXY ')) yield* client.line();
  else if (yield* startsWith(client, PROXY_V2)) {
    const header = yield* client.take(PROXY_V2_HEADER_BYTES);
    yield* client.take(header.readUInt16BE(PROXY_V2_HEADER_BYTES - 2), 0);
  }
}

function* startsWith(stream: ByteStream, prefix: string): Parser<boolean> {
  for (let i = 0; i < prefix.length; i++) {
    while (stream.available <= i) yield;
    if (stream.byteAt(i) !== prefix.charCodeAt(i)) return false;
  }
  return true;
}
