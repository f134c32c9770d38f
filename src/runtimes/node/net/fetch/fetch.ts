/**
 * `fetch` over the simulated network. Node's own cannot be used: it shares one connection pool and one timer
 * list among all programs, and takes milliseconds per request.
 */
import { buffer } from 'node:stream/consumers';
import { brotliDecompressSync, gunzipSync, inflateSync } from 'node:zlib';
import { rejectingEach } from '../../builtins/unsupported.ts';
import type { NodeHost } from '../../host.ts';
import { ProgramNetwork } from '../program-network.ts';
import { IncomingBody } from './body.ts';
import { type Dispatcher, dispatchThrough } from './dispatcher.ts';
import { fetchFailed } from './errors.ts';
import { type Exchange, Pool, type Transport } from './pool.ts';
import { checkHeaders, lengthOf, type OutgoingRequest, requestOf } from './request.ts';
import { FetchResponse, inheritFromResponse } from './response.ts';
import { headerOf, type ResponseHead } from './response-parser.ts';

const REDIRECTS_MAX = 20;
const REDIRECT_STATUSES: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const NULL_BODY_STATUSES: ReadonlySet<number> = new Set([204, 205, 304]);
const DECODERS: ReadonlyMap<string | undefined, (encoded: Buffer) => Buffer> = new Map([
  ['gzip', gunzipSync],
  ['x-gzip', gunzipSync],
  ['deflate', inflateSync],
  ['br', brotliDecompressSync],
]);
/** The ports above 1023 that the Fetch standard blocks. */
const BAD_PORTS = /^(1719|1720|1723|2049|3659|4045|4190|506[01]|6000|6566|666[5-9]|6679|6697|10080)$/;

interface Received {
  readonly head: ResponseHead;
  readonly body: IncomingBody;
}

/** One request and its response. It settles its promise when the headers have arrived. */
class FetchExchange implements Exchange {
  readonly request: OutgoingRequest;
  readonly #resolve: (received: Received) => void;
  readonly #reject: (reason: unknown) => void;
  readonly #connection: Transport;
  #body: IncomingBody | null = null;

  constructor(
    via: Pool | Dispatcher,
    request: OutgoingRequest,
    resolve: (received: Received) => void,
    reject: (reason: unknown) => void,
  ) {
    this.request = request;
    this.#resolve = resolve;
    this.#reject = reject;
    request.signal?.addEventListener('abort', this.#onAbort);
    this.#connection = via instanceof Pool ? via.dispatch(this) : dispatchThrough(via, this);
  }

  get signal(): AbortSignal | null {
    return this.request.signal;
  }

  onHead(head: ResponseHead): void {
    const decode = DECODERS.get(headerOf(head, 'content-encoding')?.toLowerCase()) ?? null;
    this.#body = new IncomingBody(this, decode);
    this.#resolve({ head, body: this.#body });
  }

  onBody(chunk: Buffer): void {
    this.#body!.push(chunk);
  }

  onComplete(): void {
    this.#unsubscribe();
    this.#body!.complete();
  }

  onError(cause: unknown): void {
    this.#fail(this.#body === null ? fetchFailed(cause) : new TypeError('terminated', { cause }));
  }

  setReading(isReading: boolean): void {
    this.#connection.setReading(this, isReading);
  }

  cancel(): void {
    this.#unsubscribe();
    this.#connection.cancel(this);
  }

  readonly #onAbort = (): void => {
    this.cancel();
    this.#fail(this.signal!.reason);
  };

  #fail(reason: unknown): void {
    this.#unsubscribe();
    if (this.#body === null) this.#reject(reason);
    else this.#body.fail(reason);
  }

  #unsubscribe(): void {
    this.signal?.removeEventListener('abort', this.#onAbort);
  }
}

/** The request that follows a redirect. */
function redirected(request: OutgoingRequest, status: number, location: string): OutgoingRequest {
  if (!URL.canParse(location, request.url.href)) throw fetchFailed(new TypeError('Invalid URL'));
  const url = new URL(location, request.url);
  const { method, body } = request;
  if (status !== 303 && lengthOf(body) === null) throw fetchFailed(new Error('cannot send a stream again'));
  const headers = new Map(request.headers);
  if (url.origin !== request.url.origin)
    for (const name of ['authorization', 'proxy-authorization', 'cookie']) headers.delete(name);
  const becomesGet = status === 303 ? method !== 'HEAD' : status <= 302 && method === 'POST';
  if (!becomesGet) return { ...request, url, headers };
  for (const name of ['encoding', 'language', 'location', 'type', 'length'])
    headers.delete(`content-${name}`);
  return { ...request, url, headers, method: 'GET', body: null };
}

function checkUrl(host: NodeHost, { protocol, port }: URL): void {
  if (['https:', 'data:', 'blob:'].includes(protocol)) host.unsupported(`fetch of ${protocol} URLs`);
  if (protocol !== 'http:') throw fetchFailed(new Error('unknown scheme'));
  if (BAD_PORTS.test(port)) throw fetchFailed(new Error('bad port'));
}

export interface FetchGlobals {
  readonly fetch: unknown;
  readonly EventSource?: unknown;
  /** Call with each global dispatcher that the `undici` package sets. */
  onGlobalDispatcher(dispatcher: Dispatcher): void;
}

export function createFetchGlobals(host: NodeHost): FetchGlobals {
  const network = ProgramNetwork.of(host);
  const pool = new Pool(network);
  let defaultRoute: Pool | Dispatcher | undefined;

  async function fetch(input: unknown, init?: RequestInit | null): Promise<FetchResponse> {
    inheritFromResponse();
    if (init?.integrity) host.unsupported('the integrity option of the global fetch');
    const via = (init?.dispatcher as Dispatcher | undefined) ?? defaultRoute ?? pool;
    let request = requestOf(input, init ?? {}, network.stack.random);
    if (request.body !== null && 'isBuffered' in request.body)
      request = { ...request, body: { bytes: await buffer(request.body.open()) } };
    for (let redirects = 0; ; redirects++) {
      const { url, signal, redirect, method } = request;
      signal?.throwIfAborted();
      checkUrl(host, url);
      checkHeaders(request);
      const { head, body } = await new Promise<Received>((resolve, reject) => {
        new FetchExchange(via, request, resolve, reject);
      });
      const isRedirect = REDIRECT_STATUSES.has(head.status) && redirect !== 'manual';
      const location = isRedirect ? headerOf(head, 'location') : undefined;
      if (location === undefined && !(isRedirect && redirect === 'error')) {
        const hasBody = method !== 'HEAD' && !NULL_BODY_STATUSES.has(head.status);
        return new FetchResponse(head, url.href.replace(/#.*/, ''), redirects > 0, hasBody ? body : null);
      }
      body.discard();
      if (redirect === 'error') throw fetchFailed(new Error('unexpected redirect'));
      if (redirects === REDIRECTS_MAX) throw fetchFailed(new Error('redirect count exceeded'));
      request = redirected(request, head.status, location!);
    }
  }

  return {
    fetch,
    ...rejectingEach(host, 'the global ', 'EventSource' in globalThis ? ['EventSource'] : []),
    onGlobalDispatcher(dispatcher: Dispatcher): void {
      // The first is the default that the package sets when it loads, which the pool equals.
      defaultRoute = defaultRoute === undefined ? pool : dispatcher;
    },
  };
}
