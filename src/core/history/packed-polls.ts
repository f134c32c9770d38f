/**
 * A compact encoding of log polls: `[["poll", {key: [[offset, value], …]}], …]`, optionally with sends,
 * `["send", key, value]`. A run polls each message several times; ten million small arrays, which the garbage
 * collector would scan repeatedly, take 100 MB of integers here. Values that do not fit (strings, unknown
 * offsets) are left to the caller.
 */
import { Interner } from './interner.ts';
import type { Key } from './op.ts';

const UNPACKED = -1;
/** Assigning this key to an object would set its prototype. */
const PROTOTYPE = '__proto__';

/** Follows the name of a micro-operation; a non-negative number is the count of polled keys. */
const ALONE = -1;
const ASKED_TO_SEND = -2;
const SENT = -3;

/** Packs the polls of one history. */
export class PollPacker {
  #words = new Int32Array(64);
  #end = 0;
  /** The value being packed; it is committed only if all of it fits. */
  readonly #next: number[] = [];
  readonly #fs = new Interner<string>();
  readonly #keys = new Interner<Key>();

  /** Returns the offset of the packed value, or -1 if it has no poll or does not fit. */
  pack(value: unknown): number {
    if (!Array.isArray(value) || !value.some((micro) => Array.isArray(micro) && micro[0] === 'poll')) {
      return UNPACKED;
    }
    this.#next.length = 0;
    this.#next.push(value.length);
    if (!value.every((micro) => Array.isArray(micro) && this.#packed(micro))) return UNPACKED;
    const start = this.#end;
    this.#end += this.#next.length;
    if (this.#end > this.#words.length) {
      const bigger = new Int32Array(2 * this.#end);
      bigger.set(this.#words);
      this.#words = bigger;
    }
    this.#words.set(this.#next, start);
    return start;
  }

  #packed(micro: readonly unknown[]): boolean {
    const [f, first, second] = micro;
    if (typeof f !== 'string' || micro.length > 3) return false;
    this.#next.push(this.#fs.code(f));
    if (micro.length === 1) this.#next.push(ALONE);
    else if (micro.length === 2) return this.#packedMessages(first);
    else if (typeof first !== 'string' && typeof first !== 'number') return false;
    else if (isInt32(second)) this.#next.push(ASKED_TO_SEND, this.#keys.code(first), second);
    else if (isPair(second)) this.#next.push(SENT, this.#keys.code(first), second[0], second[1]);
    else return false;
    return true;
  }

  #packedMessages(messages: unknown): boolean {
    if (typeof messages !== 'object' || messages === null) return false;
    if (Object.getPrototypeOf(messages) !== Object.prototype || Object.hasOwn(messages, PROTOTYPE))
      return false;
    const all = Object.entries(messages);
    this.#next.push(all.length);
    for (const [key, pairs] of all) {
      if (!Array.isArray(pairs)) return false;
      this.#next.push(this.#keys.code(key), pairs.length);
      for (const pair of pairs) {
        if (!isPair(pair)) return false;
        this.#next.push(pair[0], pair[1]);
      }
    }
    return true;
  }

  /** Unpacks the value at `at`. */
  unpack(at: number): unknown[] {
    const words = this.#words;
    const micros: unknown[] = [];
    let next = at + 1;
    for (let left = words[at]!; left > 0; left--) {
      const f = this.#fs.values[words[next++]!]!;
      const kind = words[next++]!;
      if (kind === ALONE) micros.push([f]);
      else if (kind === ASKED_TO_SEND) micros.push([f, this.#keys.values[words[next++]!]!, words[next++]!]);
      else if (kind === SENT) {
        micros.push([f, this.#keys.values[words[next++]!]!, [words[next++]!, words[next++]!]]);
      } else {
        const messages: Record<Key, [number, number][]> = {};
        for (let keys = kind; keys > 0; keys--) {
          const pairs: [number, number][] = [];
          messages[this.#keys.values[words[next++]!]!] = pairs;
          for (let count = words[next++]!; count > 0; count--) pairs.push([words[next++]!, words[next++]!]);
        }
        micros.push([f, messages]);
      }
    }
    return micros;
  }
}

export function isInt32(value: unknown): value is number {
  return typeof value === 'number' && (value | 0) === value && !Object.is(value, -0);
}

function isPair(value: unknown): value is readonly [number, number] {
  return Array.isArray(value) && value.length === 2 && isInt32(value[0]) && isInt32(value[1]);
}
