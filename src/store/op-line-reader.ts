/**
 * Fast path for lines as faultline writes them: parses fields in place, without an intermediate object, in
 * about half the time of `JSON.parse`. It handles integers, unescaped strings, arrays and JSON literals. On
 * anything else it gives up, and the line takes the general path, which also produces the error messages.
 */
import type { Key, OpType, ProcessId } from '../core/history/op.ts';
import { NameTable } from './name-table.ts';
import { type ParsedOp, PROCESS_MAX } from './op-parser.ts';

const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const OPEN_LIST = 91;
const BACKSLASH = 92;
const CLOSE_LIST = 93;
const OPEN_OBJECT = 123;
const CLOSE_OBJECT = 125;
const SPACE = 32;
const LETTER_E = 101;
const LETTER_F = 102;
const LETTER_I = 105;
const LETTER_K = 107;
const LETTER_N = 110;
const LETTER_P = 112;
const LETTER_T = 116;
const LETTER_V = 118;
/** Every integer with this many digits is exact. */
const DIGITS_MAX = 15;
const DEPTH_MAX = 16;

/** The fast path cannot parse the value. */
const GIVEN_UP = Symbol('given up');

export class OpLineReader {
  readonly #names = new NameTable();
  #text = '';
  #at = 0;
  #end = 0;
  readonly #stack: unknown[] = [];
  #stackEnd = 0;
  #index: unknown;
  #time: unknown;
  /** One bit for each field that was read; a duplicate is left for the general path to reject. */
  #seen = 0;
  #type: unknown;
  #process: unknown;
  #f: unknown;
  #key: unknown;
  #value: unknown;
  #error: unknown;
  #node: unknown;

  /** The operation in `text.slice(start, end)`, or undefined if the fast path cannot parse it. */
  read(text: string, start: number, end: number): ParsedOp | undefined {
    this.#text = text;
    this.#at = start;
    this.#end = end;
    this.#stackEnd = 0;
    this.#index = this.#key = this.#error = this.#node = undefined;
    this.#time = this.#type = this.#process = this.#f = undefined;
    this.#value = null;
    this.#seen = 0;
    if (!this.#skip(OPEN_OBJECT)) return undefined;
    do if (!this.#readField()) return undefined;
    while (this.#skip(COMMA));
    return this.#skip(CLOSE_OBJECT) && this.#at === end ? this.#op() : undefined;
  }

  /** Reads the next field, dispatching on the first letter of its name. */
  #readField(): boolean {
    const letter = this.#text.charCodeAt(this.#at + 1);
    if (letter === LETTER_T) {
      if (this.#named('"time":', 1)) this.#time = this.#any(0);
      else if (this.#named('"type":', 2)) this.#type = this.#any(0);
      else return false;
    } else if (letter === LETTER_V && this.#named('"value":', 4)) this.#value = this.#any(0);
    else if (letter === LETTER_P && this.#named('"process":', 8)) this.#process = this.#any(0);
    else if (letter === LETTER_F && this.#named('"f":', 16)) this.#f = this.#any(0);
    else if (letter === LETTER_I && this.#named('"index":', 32)) this.#index = this.#any(0);
    else if (letter === LETTER_K && this.#named('"key":', 64)) this.#key = this.#any(0);
    else if (letter === LETTER_E && this.#named('"error":', 128)) this.#error = this.#any(0);
    else if (letter === LETTER_N && this.#named('"node":', 256)) this.#node = this.#any(0);
    else return false;
    return true;
  }

  #named(name: string, bit: number): boolean {
    if ((this.#seen & bit) !== 0 || !this.#word(name)) return false;
    this.#seen |= bit;
    return true;
  }

  #op(): ParsedOp | undefined {
    const index = this.#index;
    const type = this.#type;
    const process = this.#process;
    const f = this.#f;
    const value = this.#value;
    const timeNs = this.#time;
    const key = this.#key;
    const error = this.#error;
    if (value === GIVEN_UP || !isType(type) || !isProcess(process) || typeof f !== 'string') return undefined;
    if (f === '' || !isCount(timeNs) || !(index === undefined || isCount(index))) return undefined;
    if (!isKey(key) || !(error === undefined || typeof error === 'string')) return undefined;
    const node = this.#node;
    if (!(node === undefined || typeof node === 'string')) return undefined;
    // No object spread: it would cost more than parsing the whole line.
    const op: { -readonly [K in keyof ParsedOp]: ParsedOp[K] } =
      key === undefined
        ? { index, type, process, f, value, timeNs }
        : { index, type, process, f, value, timeNs, key };
    if (error !== undefined) op.error = error;
    if (node !== undefined) op.node = node;
    return op;
  }

  /** Skips the character if it comes next. */
  #skip(code: number): boolean {
    if (this.#text.charCodeAt(this.#at) !== code) return false;
    this.#at++;
    return true;
  }

  #any(depth: number): unknown {
    const code = this.#text.charCodeAt(this.#at);
    if (code === MINUS || (code >= ZERO && code <= NINE)) return this.#number();
    if (code === QUOTE) return this.#string();
    if (code === OPEN_LIST) return depth < DEPTH_MAX ? this.#list(depth) : GIVEN_UP;
    if (this.#word('null')) return null;
    if (this.#word('true')) return true;
    return this.#word('false') ? false : GIVEN_UP;
  }

  #word(word: string): boolean {
    if (!this.#text.startsWith(word, this.#at)) return false;
    this.#at += word.length;
    return true;
  }

  /** Collects items on a shared stack and slices it, because a growing array over-allocates. */
  #list(depth: number): unknown {
    const text = this.#text;
    const stack = this.#stack;
    const from = this.#stackEnd;
    this.#at++;
    if (this.#skip(CLOSE_LIST)) return [];
    for (;;) {
      const item = this.#any(depth + 1);
      if (item === GIVEN_UP) return GIVEN_UP;
      stack[this.#stackEnd++] = item;
      const code = text.charCodeAt(this.#at++);
      if (code === COMMA) continue;
      if (code !== CLOSE_LIST) return GIVEN_UP;
      const items = stack.slice(from, this.#stackEnd);
      this.#stackEnd = from;
      return items;
    }
  }

  #number(): unknown {
    const text = this.#text;
    const isNegative = text.charCodeAt(this.#at) === MINUS;
    const start = isNegative ? this.#at + 1 : this.#at;
    let at = start;
    let number = 0;
    let code = text.charCodeAt(at);
    while (code >= ZERO && code <= NINE) {
      number = number * 10 + (code - ZERO);
      code = text.charCodeAt(++at);
    }
    const digits = at - start;
    const isPlain = code === COMMA || code === CLOSE_LIST || code === CLOSE_OBJECT;
    if (digits === 0 || digits > DIGITS_MAX || !isPlain) return GIVEN_UP;
    if (text.charCodeAt(start) === ZERO && (digits > 1 || isNegative)) return GIVEN_UP;
    this.#at = at;
    return isNegative ? -number : number;
  }

  #string(): string | typeof GIVEN_UP {
    const text = this.#text;
    if (text.charCodeAt(this.#at) !== QUOTE) return GIVEN_UP;
    const start = this.#at + 1;
    let at = start;
    let hash = 0;
    let code = text.charCodeAt(at);
    while (code !== QUOTE) {
      if (code < SPACE || code === BACKSLASH || at >= this.#end) return GIVEN_UP;
      hash = (hash * 31 + code) | 0;
      code = text.charCodeAt(++at);
    }
    this.#at = at + 1;
    return this.#names.intern(text, start, at, hash);
  }
}

function isType(type: unknown): type is OpType {
  return type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info';
}

function isProcess(process: unknown): process is ProcessId {
  return process === 'nemesis' || (isCount(process) && process <= PROCESS_MAX);
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && value >= 0;
}

function isKey(key: unknown): key is Key | undefined {
  return key === undefined || typeof key === 'string' || typeof key === 'number';
}
