/** Decodes HTTP/1 requests and responses. After an upgrade or a CONNECT, the connection is opaque. */
import { type ByteStream, expectThat, KEPT_BYTES_MAX, type Parser } from './byte-stream.ts';
import type { Call, HttpMessage, Span } from './call.ts';
import type { Facts } from './facts.ts';
import { enqueue, type ProtocolDecoder, type Wire } from './wire.ts';

const REQUEST_LINE = /^([A-Z][A-Z-]{0,23}) ([^ ]+) HTTP\/1\.[01]\s*$/;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3}) ?(.*)/;
const CHUNK_SIZE = /^[\da-f]{1,12}\s*(;|$)/i;
const CREDENTIAL_HEADER = /auth|cookie|secret|token|api-?key/;
const SAFE_METHOD = /^(GET|HEAD|OPTIONS|TRACE|QUERY|PROPFIND)$/;
const CHANGES: Readonly<Record<string, 'replaces' | 'removes'>> = { PUT: 'replaces', DELETE: 'removes' };
/** A request to a proxy has the origin before the path. */
const PATH = /^(?:\w+:\/\/[^/]*)?([!->@-~]*)/;
/** The rest of a path tends to be a key. */
const PATH_SEGMENTS_MAX = 3;
const PATH_CHARACTERS_MAX = 60;
const CHUNKS_MAX = 4096;
/** This much is kept of each chunk of a long stream, such as one of server-sent events. */
const KEPT_BYTES_MIN = 1024;

export function* startsHttp(client: ByteStream): Parser<boolean> {
  if (!/[A-Z]/.test(String.fromCharCode(client.byteAt(0)))) return false;
  while (client.lineLength() === 0) yield;
  return REQUEST_LINE.test(client.peek(client.lineLength()).toString('latin1'));
}

export class HttpDecoder implements ProtocolDecoder {
  readonly protocol = 'http';
  readonly #wire: Wire;
  readonly #pending: Call[] = [];

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  *requests(): Parser {
    const { client, options } = this.#wire;
    for (;;) {
      client.startMessage();
      const line = yield* client.line();
      if (line === '') continue;
      const [, method, target = ''] = REQUEST_LINE.exec(line) ?? [];
      expectThat(method !== undefined);
      const message = yield* takeHeaders(client);
      const call = this.#wire.draft('http', method, httpFacts(method, target));
      call.text = target;
      call.hasEffect = call.facts.kind === 'write';
      call.httpRequest = message;
      enqueue(this.#pending, call);
      options.onRequest?.(call);
      yield* this.#body(client, message, call.request);
    }
  }

  *replies(): Parser {
    const wire = this.#wire;
    const { server } = wire;
    for (;;) {
      server.startMessage();
      const line = yield* server.line();
      if (line === '') continue;
      const [, code, reason = ''] = STATUS_LINE.exec(line) ?? [];
      const status = Number(code);
      if (status < 200 && status !== 101) {
        yield* takeHeaders(server);
        wire.reportOneWay('server', 'interim response');
        continue;
      }
      const call = this.#pending.shift();
      expectThat(code !== undefined && call !== undefined);
      wire.extendReply(call);
      call.httpResponse = yield* takeHeaders(server, status);
      const reply = wire.extendReply(call);
      const isTunnel = status === 101 || (call.command === 'CONNECT' && status < 300);
      if (!isTunnel && call.command !== 'HEAD' && status !== 204 && status !== 304)
        yield* this.#body(server, call.httpResponse, reply);
      call.outcome = status < 400 ? {} : { error: { code, message: reason } };
      server.startMessage();
      expectThat(!isTunnel);
    }
  }

  *#body(stream: ByteStream, { headers, body, status }: HttpMessage, span: Span): Parser {
    const declared = headers.get('content-length');
    if (/chunked$/i.test(headers.get('transfer-encoding') ?? ''))
      return yield* this.#chunks(stream, body, span);
    if (declared === undefined && status === undefined) return;
    const start = stream.startMessage();
    expectThat(declared === undefined || /^\d{1,15}$/.test(declared));
    const end = start + Number(declared ?? Number.POSITIVE_INFINITY);
    const keptMax = this.#wire.keepsValues ? Math.min(end - start, KEPT_BYTES_MAX) : 0;
    // The call shows the body so far, because the connection may break before its end.
    for (;;) {
      const count = Math.min(stream.available, end - stream.offset);
      span.end = stream.offset + count;
      if (count > 0 && keptMax > 0) {
        const data = stream.offset === start ? stream.peek(Math.min(count, keptMax)) : body[0]!.data;
        body[0] = { start, end: span.end, data };
      }
      const isComplete = span.end === end || (declared === undefined && this.#wire.hasEnded);
      if (isComplete || span.end - start >= keptMax) stream.advance(count);
      if (isComplete) return;
      yield;
    }
  }

  *#chunks(stream: ByteStream, body: HttpMessage['body'], span: Span): Parser {
    for (let size = -1; size !== 0; span.end = stream.offset) {
      const start = stream.startMessage();
      const line = yield* stream.line();
      expectThat(CHUNK_SIZE.test(line));
      size = Number.parseInt(line, 16);
      const isKept = this.#wire.keepsValues && body.length < CHUNKS_MAX;
      const keptMax = Math.max(KEPT_BYTES_MAX - (start - span.start), KEPT_BYTES_MIN);
      const data = yield* stream.take(size, isKept ? keptMax : 0);
      // Trailers follow the last chunk.
      while ((yield* stream.line()) !== '') expectThat(size === 0);
      if (isKept) body.push({ start, end: stream.offset, data });
    }
  }
}

function* takeHeaders(stream: ByteStream, status?: number): Parser<HttpMessage> {
  const headers = new Map<string, string>();
  for (let line = yield* stream.line(); line !== ''; line = yield* stream.line()) {
    expectThat(stream.offset - stream.messageStart <= KEPT_BYTES_MAX);
    const colon = line.indexOf(':');
    const name = line.slice(0, colon).toLowerCase();
    if (colon > 0 && !CREDENTIAL_HEADER.test(name)) headers.set(name, line.slice(colon + 1).trim());
  }
  return { status, headers, body: [], headEnd: stream.offset };
}

function httpFacts(method: string, target: string): Facts {
  const path = PATH.exec(target)![1]!;
  const segments = path
    .slice(0, PATH_CHARACTERS_MAX)
    .split('/', 1 + PATH_SEGMENTS_MAX)
    .slice(1);
  const name = `${method} /${segments.map((each) => (/^(\D*|v\d)$/.test(each) ? each : '*')).join('/')}`;
  if (SAFE_METHOD.test(method)) return { name, kind: 'read', reads: [path], writes: [] };
  return { name, kind: 'write', reads: [], writes: [path], change: CHANGES[method] ?? 'unknown' };
}
