/**
 * Divides the bytes of one direction of a connection into messages: HTTP/1 requests and responses, WebSocket
 * frames after an upgrade, and for any other protocol what the program wrote at one time.
 */
import { byteCount } from './draft.ts';
import { concatenated, payloadText } from './payload.ts';

export interface Write {
  readonly timeNs: number;
  readonly data: Uint8Array;
}

export interface Frame {
  readonly role: 'request' | 'response' | 'data';
  /** Offsets in the stream. */
  readonly start: number;
  readonly end: number;
  readonly title: string;
  readonly body: string;
  /** A driver sends it on every new connection. */
  readonly isHandshake?: boolean;
}

/** The first frames of both directions of a connection, as the decoder of its protocol has found them. */
export interface Dialogue {
  readonly out: readonly Frame[];
  readonly back: readonly Frame[];
}

const HEAD_BYTES_MAX = 16 * 1024;
/** A chunk that follows its head later than this is a message of its own, as a server-sent event is. */
const STREAMED_NS = 20e6;
const REQUEST_LINE = /^([A-Z-]+ \S+) HTTP\/1\.[01]$/;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/;
const ROUTINE_HEADER =
  /^(host|connection|keep-alive|upgrade|date|user-agent|te|origin|(content|transfer|accept|sec)(-.*)?)$/;
/** Reports are shared. */
const CREDENTIAL_HEADER = /auth|cookie|secret|token|api-?key/;
const OPCODES: Readonly<Record<number, string>> = { 8: 'close', 9: 'ping', 10: 'pong' };

export class Framer {
  readonly #bytes: Uint8Array;
  readonly #writes: readonly Write[];
  /** Where each write ends. */
  readonly #ends: number[] = [];
  readonly #frames: Frame[] = [];
  #offset = 0;

  constructor(writes: readonly Write[]) {
    this.#writes = writes;
    this.#bytes = concatenated(writes.map(({ data }) => data));
    for (const { data } of writes) this.#ends.push((this.#ends.at(-1) ?? 0) + data.length);
  }

  get bytes(): Uint8Array {
    return this.#bytes;
  }

  /** Takes these frames as the first ones, and divides only the rest. */
  after(decoded: readonly Frame[] = []): this {
    for (const frame of decoded) this.#frames.push(frame);
    this.#offset = decoded.at(-1)?.end ?? 0;
    return this;
  }

  /** The index of the write that contains this offset. */
  writeAt(offset: number): number {
    let [low, high] = [0, this.#ends.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#ends[middle]! > offset) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /** `requests` are those of the other direction: the response to a HEAD has no body. */
  frames(requests: readonly Frame[] = []): readonly Frame[] {
    let responses = 0;
    let isWebSocket = false;
    while (this.#offset < this.#bytes.length) {
      const head = this.#head();
      if (head === undefined) {
        if (!isWebSocket || !this.#webSocketFrame()) this.#rawFrame();
        continue;
      }
      isWebSocket = head.headers.get('upgrade')?.toLowerCase() === 'websocket';
      const isInterim = /^1(?!01)/.test(head.title);
      const isForHead = head.role === 'response' && requests[responses]?.title.startsWith('HEAD ') === true;
      if (isInterim) this.#offset = head.end;
      else this.#httpMessage(head, isForHead || /^(101|204|304)/.test(head.title));
      if (!isInterim) responses++;
    }
    return this.#frames;
  }

  #add(role: Frame['role'], title: string, body: string, end: number): void {
    const start = this.#offset;
    this.#offset = Math.min(end, this.#bytes.length);
    this.#frames.push({ role, start, end: this.#offset, title, body });
  }

  #text(start: number, end: number): string {
    return String.fromCharCode(...this.#bytes.subarray(start, end));
  }

  #lineAt(offset: number): { readonly text: string; readonly end: number } | undefined {
    const length = this.#bytes.subarray(offset, offset + HEAD_BYTES_MAX).indexOf(0x0a);
    return length < 0
      ? undefined
      : { text: this.#text(offset, offset + length).trimEnd(), end: offset + length + 1 };
  }

  #head(): Head | undefined {
    let line = this.#lineAt(this.#offset);
    const request = REQUEST_LINE.exec(line?.text ?? '')?.[1];
    const title = request ?? STATUS_LINE.exec(line?.text ?? '')?.[1];
    if (title === undefined) return undefined;
    const headers = new Map<string, string>();
    for (line = this.#lineAt(line!.end); line?.text; line = this.#lineAt(line.end)) {
      const colon = line.text.indexOf(':');
      headers.set(line.text.slice(0, colon).toLowerCase(), line.text.slice(colon + 1).trim());
    }
    return line && { role: request === undefined ? 'response' : 'request', title, headers, end: line.end };
  }

  #httpMessage({ role, title, headers, end }: Head, isEmpty: boolean): void {
    const shown = [...headers]
      .filter(([name]) => (role === 'request' ? !ROUTINE_HEADER.test(name) : name === 'location'))
      .filter(([name]) => !CREDENTIAL_HEADER.test(name))
      .map(([name, value]) => `[${name}: ${value}]`);
    const encoding = headers.get('content-encoding');
    const textOf = (data: Uint8Array) =>
      encoding === undefined || data.length === 0
        ? payloadText(data)
        : `(${encoding}, ${byteCount(data.length)})`;
    const add = (data: Uint8Array, until: number) =>
      this.#add(role, title, [textOf(data), ...shown].join(' ').trim(), until);
    if (isEmpty || !headers.get('transfer-encoding')?.includes('chunked')) {
      const unlimited = role === 'response' ? this.#bytes.length - end : 0;
      const declared = /^\d+$/.exec(headers.get('content-length') ?? '')?.[0];
      const length = isEmpty ? 0 : Number(declared ?? unlimited);
      add(this.#bytes.subarray(end, end + length), end + length);
      return;
    }
    const timeAt = (offset: number) => this.#writes[this.writeAt(offset)]!.timeNs;
    const chunks = this.#chunks(end);
    const prompt = chunks.filter(({ start }) => timeAt(start) - timeAt(this.#offset) <= STREAMED_NS);
    add(concatenated(prompt.map(({ data }) => data)), prompt.at(-1)?.end ?? end);
    for (const chunk of chunks.slice(prompt.length))
      this.#add('data', chunk.data.length === 0 ? 'end of the body' : '', textOf(chunk.data), chunk.end);
  }

  #chunks(offset: number): { start: number; end: number; data: Uint8Array }[] {
    const chunks = [];
    for (let start = offset; ; ) {
      const line = this.#lineAt(start);
      const size = Number.parseInt(line?.text ?? '', 16);
      if (line === undefined || !(size >= 0)) return chunks;
      let last = this.#lineAt(line.end + size);
      // Trailers follow the last chunk.
      while (size === 0 && last?.text) last = this.#lineAt(last.end);
      const end = last?.end ?? this.#bytes.length;
      chunks.push({ start, end, data: this.#bytes.subarray(line.end, line.end + size) });
      if (size === 0) return chunks;
      start = end;
    }
  }

  /** False if the rest is no whole frame. */
  #webSocketFrame(): boolean {
    const bytes = this.#bytes.subarray(this.#offset);
    const [first = 0, second = 0] = bytes;
    const short = second & 0x7f;
    const lengthBytes = short === 127 ? 8 : short === 126 ? 2 : 0;
    const length = bytes
      .subarray(2, 2 + lengthBytes)
      .reduce((sum, byte) => sum * 256 + byte, lengthBytes ? 0 : short);
    const mask = bytes.subarray(2 + lengthBytes, 2 + lengthBytes + (second & 0x80 ? 4 : 0));
    const start = 2 + lengthBytes + mask.length;
    if (start + length > bytes.length) return false;
    const data = bytes.subarray(start, start + length).map((byte, i) => byte ^ (mask[i % 4] ?? 0));
    const body = first & 0x40 ? `(compressed, ${byteCount(length)})` : payloadText(data);
    this.#add('data', `WebSocket ${OPCODES[first & 0x0f] ?? ''}`.trim(), body, this.#offset + start + length);
    return true;
  }

  /** A length prefix and its payload are often two writes; a line is a message by itself. */
  #rawFrame(): void {
    let last = this.writeAt(this.#offset);
    const { timeNs } = this.#writes[last]!;
    while (this.#writes[last + 1]?.timeNs === timeNs && this.#writes[last]!.data.at(-1) !== 0x0a) last++;
    const end = this.#ends[last]!;
    this.#add('data', '', payloadText(this.#bytes.subarray(this.#offset, end)), end);
  }
}

interface Head {
  readonly role: 'request' | 'response';
  readonly title: string;
  readonly headers: ReadonlyMap<string, string>;
  readonly end: number;
}
