/** Validates the arguments of `fetch` and turns them into an HTTP/1.1 request. */
import type { Random } from '../../../../core/random.ts';
import { fetchFailed, undiciError } from './errors.ts';

/** Bytes, a source that can be read again after a redirect, or a stream. */
export type RequestBody =
  | { readonly bytes: Buffer }
  | {
      readonly open: () => AsyncIterable<Uint8Array | string>;
      readonly length: number | null;
      readonly isBuffered?: true;
    };

export interface OutgoingRequest {
  readonly url: URL;
  readonly method: string;
  /** By lowercase name: the name as given, and the value. */
  readonly headers: Map<string, readonly [string, string]>;
  readonly body: RequestBody | null;
  readonly signal: AbortSignal | null;
  readonly redirect: string;
}

const TOKEN = /^[\w!#$%&'*+.^`|~-]+$/;
const CONDITIONAL_HEADER = /^if-((un)?modified-since|(none-)?match|range)$/;
const NORMALIZED_METHOD = /^(DELETE|GET|HEAD|OPTIONS|POST|PUT)$/i;
export const DEFAULT_HEADERS = [
  ['accept', '*/*'],
  ['accept-language', '*'],
  ['sec-fetch-mode', 'cors'],
  ['user-agent', 'node'],
  ['accept-encoding', 'gzip, deflate'],
] as const;
const FRAMING_HEADERS: ReadonlySet<string> = new Set(['host', 'connection', 'content-length']);

/** `random` draws the boundary of a multipart body. */
export function requestOf(input: unknown, init: RequestInit, random: Random): OutgoingRequest {
  const isUrl = typeof input === 'string' || input instanceof URL;
  const base = !isUrl && input instanceof Request ? input : null;
  const url = parseUrl(base?.url ?? String(input));
  const method = validMethod(init.method ?? base?.method ?? 'GET');
  const headers = headersOf(init.headers ?? base?.headers);
  if (base?.bodyUsed && (init.body ?? null) === null)
    throw new TypeError('Cannot construct a Request with a Request object that has already been used.');
  const source = init.body ?? null;
  const [body, type] = source === null ? [bodyOfRequest(base), null] : bodyOf(source, init, random);
  if (body !== null && (method === 'GET' || method === 'HEAD'))
    throw new TypeError('Request with GET/HEAD method cannot have body.');
  if (type && !headers.has('content-type')) headers.set('content-type', ['content-type', type]);
  addImpliedHeaders(headers, (init as { cache?: string }).cache ?? base?.cache ?? 'default');
  const signal = init.signal === undefined ? (base?.signal ?? null) : init.signal;
  return { url, method, headers, body, signal, redirect: init.redirect ?? base?.redirect ?? 'follow' };
}

function addImpliedHeaders(headers: OutgoingRequest['headers'], cache: string): void {
  const add = (name: string, value: string) => headers.has(name) || headers.set(name, [name, value]);
  const isConditional = [...headers.keys()].some((name) => CONDITIONAL_HEADER.test(name));
  if (cache === 'no-cache') add('cache-control', 'max-age=0');
  if (cache === 'no-store' || cache === 'reload' || (cache === 'default' && isConditional))
    for (const name of ['pragma', 'cache-control']) add(name, 'no-cache');
  if (headers.has('range')) add('accept-encoding', 'identity');
}

/** Throws for the headers that undici keeps to itself. A gateway that forwards all headers sends them. */
export function checkHeaders({ headers }: OutgoingRequest): void {
  for (const [key, [, value]] of headers) {
    const isInvalid =
      /^(transfer-encoding|keep-alive|upgrade)$/.test(key) ||
      (key === 'connection' && !/^(close|keep-alive)$/i.test(value)) ||
      (key === 'content-length' && Number.isNaN(Number.parseInt(value, 10)));
    if (isInvalid) throw fetchFailed(undiciError('InvalidArgumentError', `invalid ${key} header`));
    if (key === 'expect') throw fetchFailed(undiciError('NotSupportedError', 'expect header not supported'));
  }
}

function parseUrl(text: string): URL {
  let url: URL;
  try {
    url = new URL(text);
  } catch (cause) {
    throw new TypeError(`Failed to parse URL from ${text}`, { cause });
  }
  if (url.username !== '' || url.password !== '')
    throw new TypeError(`Request cannot be constructed from a URL that includes credentials: ${text}`);
  return url;
}

function validMethod(method: string): string {
  if (NORMALIZED_METHOD.test(method)) return method.toUpperCase();
  if (!TOKEN.test(method)) throw new TypeError(`'${method}' is not a valid HTTP method.`);
  if (/^(CONNECT|TRACE|TRACK)$/i.test(method)) throw new TypeError(`'${method}' HTTP method is unsupported.`);
  return method;
}

function headersOf(given: RequestInit['headers']): OutgoingRequest['headers'] {
  const headers: OutgoingRequest['headers'] = new Map();
  if (given === undefined || given === null) return headers;
  const pairs = Symbol.iterator in given ? (given as Iterable<string[]>) : Object.entries(given);
  for (const [name, raw] of pairs) {
    const value = String(raw).replace(/^[\t\n\r ]+|[\t\n\r ]+$/g, '');
    if (!TOKEN.test(String(name)))
      throw new TypeError(`Headers.append: "${name}" is an invalid header name.`);
    if (/[\0\r\n\u0100-\uffff]/.test(value))
      throw new TypeError(`Headers.append: "${value}" is an invalid header value.`);
    const key = String(name).toLowerCase();
    const earlier = headers.get(key);
    const separator = key === 'cookie' ? '; ' : ', ';
    headers.set(key, earlier ? [earlier[0], earlier[1] + separator + value] : [String(name), value]);
  }
  return headers;
}

/** A `Request` hides the source and length of its body, so the body is read whole before it is sent. */
function bodyOfRequest(request: Request | null): RequestBody | null {
  return request?.body ? { open: () => request.body!, length: null, isBuffered: true } : null;
}

/** The body and its default content type. */
function bodyOf(source: unknown, init: RequestInit, random: Random): [RequestBody, string | null] {
  if (typeof source !== 'object') return [{ bytes: Buffer.from(String(source)) }, 'text/plain;charset=UTF-8'];
  if (ArrayBuffer.isView(source))
    return [
      { bytes: Buffer.from(new Uint8Array(source.buffer, source.byteOffset, source.byteLength)) },
      null,
    ];
  if (source instanceof ArrayBuffer) return [{ bytes: Buffer.from(new Uint8Array(source)) }, null];
  if (source instanceof URLSearchParams)
    return [{ bytes: Buffer.from(String(source)) }, 'application/x-www-form-urlencoded;charset=UTF-8'];
  if (source instanceof Blob) return [{ open: () => source.stream(), length: source.size }, source.type];
  if (source instanceof FormData) {
    const boundary = `----formdata-undici-0${String(random.int(1e9)).padStart(11, '0')}`;
    const [body] = bodyOf(multipart(source, boundary), init, random);
    return [body, `multipart/form-data; boundary=${boundary}`];
  }
  if (!(Symbol.asyncIterator in source!)) return bodyOf(String(source), init, random);
  if (init.duplex === undefined)
    throw new TypeError('RequestInit: duplex option is required when sending a body.');
  return [{ open: () => source as AsyncIterable<Uint8Array>, length: null }, null];
}

function multipart(form: FormData, boundary: string): Blob {
  const lines = (text: string) => text.replace(/\r?\n|\r/g, '\r\n');
  const quoted = (text: string) => `"${text.replace(/["\r\n]/g, encodeURIComponent)}"`;
  const parts = [...form].flatMap(([name, value]) => {
    const head = `--${boundary}\r\nContent-Disposition: form-data; name=${quoted(lines(name))}`;
    if (typeof value === 'string') return [`${head}\r\n\r\n${lines(value)}\r\n`];
    const type = value.type || 'application/octet-stream';
    return [`${head}; filename=${quoted(value.name)}\r\nContent-Type: ${type}\r\n\r\n`, value, '\r\n'];
  });
  return new Blob([...parts, `--${boundary}--\r\n`]);
}

/** Null for a stream, which is sent in chunks. */
export function lengthOf(body: RequestBody | null): number | null {
  if (body === null) return 0;
  return 'bytes' in body ? body.bytes.length : body.length;
}

/** The request line and the headers. `length` is null for chunked encoding. */
export function headOf({ url, method, headers }: OutgoingRequest, length: number | null): string {
  const connection = headers.get('connection')?.[1] ?? 'keep-alive';
  let head = `${method} ${url.pathname}${url.search} HTTP/1.1\r\nhost: ${url.host}\r\nconnection: ${connection}\r\n`;
  for (const [key, [name, value]] of headers) if (!FRAMING_HEADERS.has(key)) head += `${name}: ${value}\r\n`;
  for (const [name, value] of DEFAULT_HEADERS) if (!headers.has(name)) head += `${name}: ${value}\r\n`;
  if (length === null) return `${head}transfer-encoding: chunked\r\n\r\n`;
  const expectsBody = method === 'PUT' || method === 'POST' || method === 'PATCH';
  return length > 0 || expectsBody ? `${head}content-length: ${length}\r\n\r\n` : `${head}\r\n`;
}
