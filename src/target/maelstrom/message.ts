/** A message of Maelstrom's protocol: one line of JSON with `src`, `dest` and `body`. */
import type { NodeId } from '../../core/node.ts';
import { isRecord } from '../../core/record.ts';
import type { Protocol } from '../../env/env.ts';
import { fieldText, type JsonObject, parseExact, stringifyExact } from './json.ts';

const FIELDS: readonly string[] = ['id', 'src', 'dest', 'body'];

/** The body stays text, so that nodes receive exactly what their peers wrote. */
export class Message {
  /** Unique in the network; assigned when it is sent. */
  id: number;
  /** As the sender states it. A node that proxies a request leaves the client's name here. */
  readonly src: NodeId;
  readonly dest: NodeId;
  readonly bodyText: string;

  constructor(src: NodeId, dest: NodeId, bodyText: string, id = 0) {
    this.id = id;
    this.src = src;
    this.dest = dest;
    this.bodyText = bodyText;
  }

  static of(src: NodeId, dest: NodeId, body: JsonObject): Message {
    return new Message(src, dest, stringifyExact(body));
  }

  /** Parses a line that a node printed. Returns what is wrong with it if it is not a message. */
  static parse(line: string): Message | string {
    let parsed: unknown;
    try {
      parsed = JSON.parse(line);
    } catch (error) {
      if (!/\S/.test(line)) return 'is empty';
      const hasMore = /^\s*\{/.test(line) && /after JSON/.test(String(error));
      return hasMore
        ? 'has more text after its message (Maelstrom would drop that text silently)'
        : 'is not JSON';
    }
    if (!isRecord(parsed)) return 'is not a JSON object';
    const { src, dest, body } = parsed;
    if (typeof src !== 'string') return 'has no string "src"';
    if (typeof dest !== 'string') return 'has no string "dest"';
    if (!isRecord(body)) return 'has no object "body"';
    if ('id' in parsed && !Number.isInteger(parsed.id)) return 'has an "id" that is not an integer';
    for (const field in parsed)
      if (!FIELDS.includes(field)) return `has the field ${JSON.stringify(field)} outside its body`;
    return new Message(src, dest, fieldText(line, 'body'));
  }

  get body(): JsonObject {
    return parseExact(this.bodyText) as JsonObject;
  }

  /** The content as `messageKind` and `messageText` expect it, for diagrams and logs. */
  get message(): JsonObject {
    const { type, message, ...fields } = this.body;
    const isScalar = message !== undefined && typeof message !== 'object';
    return { ...(isScalar && { message }), ...fields, kind: type ?? 'message' };
  }

  /** Addresses are validated names, which need no escaping. */
  get line(): string {
    return `{"id":${this.id},"src":"${this.src}","dest":"${this.dest}","body":${this.bodyText}}\n`;
  }
}

export const MESSAGE_CODEC: Protocol<Message> = Object.freeze({
  encode({ id, src, dest, bodyText }, to) {
    to.varint(id).string(src).string(dest).string(bodyText);
  },
  decode(from) {
    const id = from.varint();
    return new Message(from.string(), from.string(), from.newString(), id);
  },
} satisfies Protocol<Message>);

/**
 * The first client of the workload also lends its name to `init` and `topology`, which take its first two
 * message ids. Nodes may parse a name as a letter and a small number.
 */
export const SETUP = { client: 'c0', lastMsgId: 2 } as const;

/** As in Maelstrom, every name that starts with `c` is a client's. */
export function isClient(name: NodeId): boolean {
  return name.startsWith('c');
}
