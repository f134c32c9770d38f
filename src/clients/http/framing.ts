/** Splits the text of a streamed response into messages. A message that the stream cuts off is dropped. */
import { clipped } from '../../core/wording.ts';
import type { Response } from '../protocol.ts';
import { parseBody, Unexpected } from '../result.ts';

export const MESSAGE_CHARS_MAX = 64 << 20;
const SHOWN_CHARS_MAX = 60;

export interface Framing {
  /** Yields the messages that this text completes. */
  push(text: string): Iterable<Response>;
  /** Yields a last message that is complete although it lacks its terminator. */
  end(): Iterable<Response>;
}

/** Plain text may be a heartbeat. Broken JSON may have been a change, so the stream must not continue. */
export function parsedMessage(text: string): Response {
  const body = parseBody(text);
  if (typeof body === 'string' && /^\s*[[{]/.test(text))
    throw new Unexpected(`a message is not valid JSON: ${clipped(text, SHOWN_CHARS_MAX)}; check "stream"`);
  return { isSuccess: true, body, text };
}

function checkLength(text: string): void {
  if (text.length > MESSAGE_CHARS_MAX)
    throw new Unexpected(`a message exceeds the limit of ${MESSAGE_CHARS_MAX >> 20} MiB`);
}

class Lines {
  /** The text after the last line break. */
  rest = '';
  #endsWithReturn = false;

  push(text: string): string[] {
    // A chunk may end between the two characters of CRLF.
    const lines = (this.#endsWithReturn ? text.replace(/^\n/, '') : text).split(/\r\n|\r|\n/);
    this.#endsWithReturn = text.endsWith('\r');
    lines[0] = this.rest + lines[0];
    this.rest = lines.pop()!;
    checkLength(this.rest);
    return lines;
  }
}

export class JsonLines implements Framing {
  readonly #lines = new Lines();

  *push(text: string): Iterable<Response> {
    for (const line of this.#lines.push(text)) yield parsedMessage(line);
  }

  *end(): Iterable<Response> {
    const text = this.#lines.rest;
    const body = parseBody(text);
    // No proper prefix of a JSON object or list is valid JSON.
    if (typeof body === 'object' && body !== null) yield { isSuccess: true, body, text };
  }
}

/** The format `text/event-stream`. Each message has the body `{ event, id, data }`. */
export class ServerSentEvents implements Framing {
  readonly #lines = new Lines();
  #event = '';
  #data: string | undefined;
  /** An id holds for later events too, until the server sends another. */
  #id: string | null = null;

  *push(text: string): Iterable<Response> {
    for (const line of this.#lines.push(text)) {
      const [, field, value = ''] = /^\uFEFF?([^:]*)(?:: ?(.*))?$/s.exec(line)!;
      if (line === '') yield this.#dispatch();
      else if (field === 'event') this.#event = value;
      else if (field === 'id') this.#id = value;
      else if (field === 'data') this.#data = this.#data === undefined ? value : `${this.#data}\n${value}`;
      checkLength(this.#data ?? '');
    }
  }

  end(): Iterable<Response> {
    return [];
  }

  /** A block without data, such as a comment, is an empty message: it shows that the stream is alive. */
  #dispatch(): Response {
    const [event, data] = [this.#event || 'message', this.#data];
    this.#event = '';
    this.#data = undefined;
    if (data === undefined) return parsedMessage('');
    const body = { event, id: this.#id, data: parsedMessage(data).body };
    return { isSuccess: true, body, text: JSON.stringify(body) };
  }
}
