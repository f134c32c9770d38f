/** The `Response` of a simulated `fetch`. It creates its `Headers` and its stream only on demand. */
import { inspect } from 'node:util';
import type { IncomingBody } from './body.ts';
import type { ResponseHead } from './response-parser.ts';

const UTF8 = new TextDecoder();

function refuseChange(): never {
  throw new TypeError('immutable');
}

const IMMUTABLE = Object.fromEntries(
  ['append', 'delete', 'set'].map((name) => [name, { value: refuseChange }]),
);

export class FetchResponse {
  readonly #head: ResponseHead;
  readonly #url: string;
  readonly #isRedirected: boolean;
  readonly #incoming: IncomingBody | null;
  #stream: ReadableStream<Uint8Array> | null = null;
  #headers: Headers | null = null;
  #isUsed = false;
  /** After a clone, a read from the connection may be on behalf of the other response. */
  #isCloned = false;

  constructor(head: ResponseHead, url: string, isRedirected: boolean, incoming: IncomingBody | null) {
    this.#head = head;
    this.#url = url;
    this.#isRedirected = isRedirected;
    this.#incoming = incoming;
  }

  get type(): string {
    return 'basic';
  }

  get url(): string {
    return this.#url;
  }

  get redirected(): boolean {
    return this.#isRedirected;
  }

  get status(): number {
    return this.#head.status;
  }

  get ok(): boolean {
    return this.status >= 200 && this.status <= 299;
  }

  get statusText(): string {
    return this.#head.statusText;
  }

  get headers(): Headers {
    this.#headers ??= Object.defineProperties(new Headers(this.#head.headers), IMMUTABLE);
    return this.#headers;
  }

  get body(): ReadableStream<Uint8Array> | null {
    if (this.#incoming === null || this.#stream !== null) return this.#stream;
    this.#stream = this.#incoming.stream(() => {
      this.#isUsed ||= !this.#isCloned;
    });
    // A body that was read whole has a locked stream.
    if (this.#isUsed) this.#stream.getReader();
    return this.#stream;
  }

  get bodyUsed(): boolean {
    return this.#isUsed;
  }

  clone(): FetchResponse {
    if (this.#isUsed || this.#stream?.locked)
      throw new TypeError('Response.clone: Body has already been consumed.');
    const copy = new FetchResponse(this.#head, this.#url, this.#isRedirected, this.#incoming);
    if (this.#incoming === null) return copy;
    [this.#stream, copy.#stream] = this.body!.tee();
    this.#isCloned = true;
    return copy;
  }

  async text(): Promise<string> {
    return UTF8.decode(await this.#read());
  }

  async json(): Promise<unknown> {
    return JSON.parse(UTF8.decode(await this.#read()));
  }

  async bytes(): Promise<Uint8Array> {
    return new Uint8Array(await this.#read());
  }

  async arrayBuffer(): Promise<ArrayBufferLike> {
    return (await this.bytes()).buffer;
  }

  async blob(): Promise<Blob> {
    return new Response(await this.#read(), { headers: this.headers }).blob();
  }

  async formData(): Promise<FormData> {
    return new Response(await this.#read(), { headers: this.headers }).formData();
  }

  [inspect.custom](_: number, options: object): string {
    const { status, statusText, headers, bodyUsed, ok, redirected, type, url } = this;
    return `Response ${inspect({ status, statusText, headers, bodyUsed, ok, redirected, type, url }, options)}`;
  }

  async #read(): Promise<Buffer> {
    if (this.#incoming === null) return Buffer.alloc(0);
    if (this.#isUsed || this.#stream?.locked)
      throw new TypeError('Body is unusable: Body has already been read');
    this.#isUsed = true;
    if (this.#stream === null) return this.#incoming.readAll();
    const chunks: Uint8Array[] = [];
    for await (const chunk of this.#stream) chunks.push(chunk);
    return Buffer.concat(chunks);
  }
}

/**
 * Makes `instanceof Response` hold. It loads Node's own fetch, so it waits for the first request.
 */
export function inheritFromResponse(): void {
  if (Object.getPrototypeOf(FetchResponse.prototype) === Object.prototype)
    Object.setPrototypeOf(FetchResponse.prototype, Response.prototype);
}
