/** Parses one HTTP/1.1 response from chunks of any size. */
import { parserError, undiciError } from './errors.ts';

export interface ResponseHead {
  readonly status: number;
  readonly statusText: string;
  /** In order, with lowercase names. */
  readonly headers: [string, string][];
}

export interface ResponseListener {
  onHead(head: ResponseHead): void;
  onBody(chunk: Buffer): void;
}

const HEAD_BYTES_MAX = 16 * 1024;
const STATUS_LINE = /^HTTP\/1\.([01]) (\d{3})(?: (.*))?$/;
const HEADER_LINE = /^([\w!#$%&'*+.^`|~-]+):[ \t]*([^\0\r\n]*?)[ \t]*$/;

export function headerOf({ headers }: ResponseHead, name: string): string | undefined {
  return headers.find((header) => header[0] === name)?.[1];
}

export class ResponseParser {
  head: ResponseHead | null = null;
  /** Whether the connection can carry another request afterwards. */
  isReusable = true;
  readonly #listener: ResponseListener;
  readonly #isHeadRequest: boolean;
  #state: 'head' | 'body' | 'until-close' | 'chunk-size' | 'chunk' | 'chunk-end' | 'trailer' | 'done' =
    'head';
  /** The start of a line or head whose end has not arrived. */
  #partial: Buffer | null = null;
  #bytesLeft = 0;

  constructor(listener: ResponseListener, isHeadRequest: boolean) {
    this.#listener = listener;
    this.#isHeadRequest = isHeadRequest;
  }

  get isDone(): boolean {
    return this.#state === 'done';
  }

  /** Throws if the response is malformed. */
  push(chunk: Buffer): void {
    const data = this.#partial === null ? chunk : Buffer.concat([this.#partial, chunk]);
    this.#partial = null;
    let at = 0;
    while (at < data.length && !this.isDone) {
      const isPayload = this.#state === 'body' || this.#state === 'chunk' || this.#state === 'until-close';
      at = isPayload ? this.#readPayload(data, at) : this.#readText(data, at);
    }
    if (at < data.length) this.isReusable = false;
  }

  /** The server has closed the connection. Throws if that truncates the response. */
  end(): void {
    if (this.#state === 'until-close') this.#state = 'done';
    if (this.isDone) return;
    const isShort = this.#state === 'body' && !this.isReusable;
    throw undiciError(isShort ? 'ResponseContentLengthMismatchError' : 'SocketError');
  }

  #readPayload(data: Buffer, at: number): number {
    const end = Math.min(data.length, at + this.#bytesLeft);
    this.#bytesLeft -= end - at;
    if (this.#bytesLeft === 0) this.#state = this.#state === 'chunk' ? 'chunk-end' : 'done';
    this.#listener.onBody(data.subarray(at, end));
    return end;
  }

  #readText(data: Buffer, at: number): number {
    const terminator = this.#state === 'head' ? '\r\n\r\n' : '\r\n';
    const end = data.indexOf(terminator, at, 'latin1');
    if (this.#state === 'head' && !'HTTP/'.startsWith(data.toString('latin1', at, at + 5)))
      throw parserError('INVALID_CONSTANT', 'Expected HTTP/');
    if ((end === -1 ? data.length : end) - at > HEAD_BYTES_MAX) throw undiciError('HeadersOverflowError');
    if (end === -1) {
      this.#partial = data.subarray(at);
      return data.length;
    }
    const text = data.toString('latin1', at, end);
    if (this.#state === 'head') this.#onHead(text);
    else this.#onChunkLine(text);
    return end + terminator.length;
  }

  #onChunkLine(line: string): void {
    if (this.#state === 'trailer') {
      if (line === '') this.#state = 'done';
    } else if (this.#state === 'chunk-end') {
      if (line !== '') throw parserError('STRICT', 'Expected LF after chunk data');
      this.#state = 'chunk-size';
    } else {
      if (!/^[\da-f]+(;|$)/i.test(line))
        throw parserError('INVALID_CHUNK_SIZE', 'Invalid character in chunk size');
      this.#bytesLeft = Number.parseInt(line, 16);
      this.#state = this.#bytesLeft === 0 ? 'trailer' : 'chunk';
    }
  }

  #onHead(text: string): void {
    const [statusLine, ...lines] = text.split('\r\n');
    const [, minorVersion, code, statusText = ''] = STATUS_LINE.exec(statusLine!) ?? [];
    if (code === undefined) throw parserError('INVALID_STATUS', 'Invalid status code');
    const status = Number(code);
    if (status < 200) return;
    const headers = lines.map((line): [string, string] => {
      const match = HEADER_LINE.exec(line);
      if (match === null) throw parserError('INVALID_HEADER_TOKEN', 'Invalid header token');
      return [match[1]!.toLowerCase(), match[2]!];
    });
    const head = { status, statusText, headers };
    const connection = headerOf(head, 'connection')?.toLowerCase();
    this.isReusable = minorVersion === '1' ? connection !== 'close' : connection === 'keep-alive';
    this.#selectFraming(head);
    this.head = head;
    this.#listener.onHead(head);
  }

  #selectFraming(head: ResponseHead): void {
    const length = headerOf(head, 'content-length');
    if (this.#isHeadRequest || head.status === 204 || head.status === 304) this.#state = 'done';
    else if (/chunked$/i.test(headerOf(head, 'transfer-encoding') ?? '')) this.#state = 'chunk-size';
    else if (length === undefined) {
      this.#state = 'until-close';
      this.#bytesLeft = Number.POSITIVE_INFINITY;
      this.isReusable = false;
    } else {
      if (!/^\d+$/.test(length))
        throw parserError('INVALID_CONTENT_LENGTH', 'Invalid character in Content-Length');
      this.#bytesLeft = Number(length);
      this.#state = this.#bytesLeft === 0 ? 'done' : 'body';
    }
  }
}
