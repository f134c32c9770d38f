/**
 * Fast path for operations as Jepsen prints them: a map of the standard fields whose values are integers,
 * keywords, plain strings, `nil` and vectors of these. It scans bytes and builds no intermediate map. On
 * anything else it gives up, and the operation takes the general path, which also produces the errors.
 */
import { LENGTH_INT, LENGTH_NULL } from '../core/history/packed-txns.ts';
import { TxnBuffer } from '../core/history/txn-buffer.ts';
import { PROCESS_MAX } from '../store/op-parser.ts';
import type { TextWindow } from '../store/text-window.ts';
import type { RecordSink } from './format.ts';

const SPACE = 32;
const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const COLON = 58;
const OPEN_VECTOR = 91;
const BACKSLASH = 92;
const CLOSE_VECTOR = 93;
const LETTER_I = 105;
const LETTER_L = 108;
const LETTER_N = 110;
const OPEN_MAP = 123;
const CLOSE_MAP = 125;
/** Stands for the end of the window and for every character beyond ASCII. */
const STOP = 127;

/** Every integer with this many digits is exact. */
const DIGITS_MAX = 15;
const DEPTH_MAX = 8;
const OP_CHARS_USUAL = 4096;
const NAME_SLOTS = 1024;
/** V8 copies a slice up to this length; a longer one would keep the whole window alive. */
const COPIED_CHARS_MAX = 12;

const BLANK = 1;
const DELIMITER = 2;
const NAME = 3;
const CLASSES = new Uint8Array(256).map((_, code) => {
  if (code <= SPACE || code === COMMA) return BLANK;
  if (code === CLOSE_VECTOR || code === CLOSE_MAP) return DELIMITER;
  return code < STOP && !'";()[{'.includes(String.fromCharCode(code)) ? NAME : 0;
});

const FIELDS = ['index', 'type', 'process', 'f', 'value', 'time', 'key', 'error', 'node'] as const;
const [INDEX, TYPE, PROCESS, F, VALUE, TIME, KEY, ERROR] = [0, 1, 2, 3, 4, 5, 6, 7];
/** A bit for each field from `index` to `time`. */
const PLAIN_FIELDS = (2 << TIME) - 1;
const END_OF_MAP = FIELDS.length;
const KEY_BYTES_MAX = 12;
const KEY_WORDS = 8;
const TAG = Buffer.from('#jepsen.history.Op');

/** Operations beyond this offset in a window take the general path. */
const TEXT_CHARS_MAX = 4 * 1024 * 1024;

// V8 compiles the address and length of a constant array into the code, which makes scanning faster.
// Reading is synchronous, so only one reader uses these at a time.
const bytes = Buffer.allocUnsafeSlow(TEXT_CHARS_MAX + 2 * KEY_BYTES_MAX);
const view = new DataView(bytes.buffer);
const txn = new TxnBuffer();
const { words } = txn;
/**
 * For each position in a map, the key that was last seen there: three words of its text, each with its
 * mask, then its length and its index in `FIELDS`.
 */
const keys = new Int32Array((FIELDS.length + 1) * KEY_WORDS).fill(-1);
/** Recent names by hash, with their bytes packed into numbers for comparison, and their index in `FIELDS`. */
const names = new Array<string>(NAME_SLOTS).fill('');
const heads = new Int32Array(NAME_SLOTS);
const tails = new Int32Array(NAME_SLOTS);
const fieldOf = new Int8Array(NAME_SLOTS);

export class EdnOpReader {
  readonly #window: TextWindow;
  #at = 0;
  /** The slot of the last keyword; -1 if it was too long for one. */
  #slot = -1;
  /** The text that `bytes` holds. */
  #text: string | undefined;

  constructor(window: TextWindow) {
    this.#window = window;
  }

  /** Passes the next operation to the sink and advances the window; or returns false and consumes nothing. */
  readInto(sink: RecordSink): boolean {
    const window = this.#window;
    const mayPack = sink.takesTxnBuffers;
    if (this.#read(sink, mayPack)) return true;
    // The end of the window has probably cut the operation.
    return window.text.length - window.at < OP_CHARS_USUAL && window.more() && this.#read(sink, mayPack);
  }

  #read(sink: RecordSink, mayPack: boolean): boolean {
    const window = this.#window;
    if (window.text !== this.#text) this.#load(window.text);
    let at = window.at;
    if (at >= TEXT_CHARS_MAX) return false;
    while (CLASSES[bytes[at]!] === BLANK) at++;
    const start = at;
    if (bytes[at] !== OPEN_MAP && isTag(at)) at += TAG.length;
    if (bytes[at++] !== OPEN_MAP) return false;
    let index: unknown, type: unknown, process: unknown, f: unknown, value: unknown;
    let time: unknown, key: unknown, error: unknown, node: unknown;
    let seen = 0;
    for (let position = 0; bytes[at] !== CLOSE_MAP; position++) {
      let field = this.#expectedField(at, position);
      if (field < 0) field = this.#field(at, position);
      at = this.#at;
      if (field === END_OF_MAP) break;
      if (field < 0 || (seen & (1 << field)) !== 0) return false;
      seen |= 1 << field;
      while (CLASSES[bytes[at]!] === BLANK) at++;
      const isPacked = field === VALUE && mayPack && f === 'txn' && this.#readTxn(at);
      const read = isPacked ? txn : this.#value(at, 0);
      if (read === undefined) return false;
      if (field === INDEX) index = read;
      else if (field === TYPE) type = read;
      else if (field === PROCESS) process = read;
      else if (field === F) f = read;
      else if (field === VALUE) value = read;
      else if (field === TIME) time = read;
      else if (field === KEY) key = read;
      else if (field === ERROR) error = read;
      else node = read;
      at = this.#at;
    }
    // The nemesis's values are inspected, so they cannot be packed.
    if (value === txn && typeof process !== 'number') return this.#read(sink, false);
    window.mark = start;
    window.at = at + 1;
    if (
      value === txn &&
      (type === 'invoke' || type === 'ok') &&
      (seen & ~PLAIN_FIELDS) === 0 &&
      (index === undefined || isNatural(index)) &&
      isNatural(time) &&
      isNatural(process) &&
      process <= PROCESS_MAX &&
      sink.takesPlainTxns
    )
      sink.addPlainTxn({ index: undefined, type, process, f: 'txn', value: txn, timeNs: time }, index);
    else sink.addStandard({ index, type, process, f, value, time, key, error, node });
    return true;
  }

  /**
   * Consecutive operations have the same fields in the same order, so the text between two values, such as
   * `, :type `, is compared with that of the previous map. Sets `#at` to its end; -1 if it differs.
   */
  #expectedField(at: number, position: number): number {
    const key = position * KEY_WORDS;
    const difference =
      ((view.getInt32(at, true) ^ keys[key]!) & keys[key + 1]!) |
      ((view.getInt32(at + 4, true) ^ keys[key + 2]!) & keys[key + 3]!) |
      ((view.getInt32(at + 8, true) ^ keys[key + 4]!) & keys[key + 5]!);
    this.#at = at + keys[key + 6]!;
    return difference === 0 ? keys[key + 7]! : -1;
  }

  /** The index in `FIELDS` of the next key, with `#at` set to its end; `END_OF_MAP`; or -1 to give up. */
  #field(from: number, position: number): number {
    let at = from;
    while (CLASSES[bytes[at]!] === BLANK) at++;
    this.#at = at;
    if (bytes[at] === CLOSE_MAP) return END_OF_MAP;
    if (bytes[at] !== COLON || this.#keyword(at + 1) === undefined || this.#slot < 0) return -1;
    const field = fieldOf[this.#slot]!;
    // With the blank that ends it, or it would match the start of a longer key.
    const length = this.#at + 1 - from;
    if (length > KEY_BYTES_MAX || CLASSES[bytes[this.#at]!] !== BLANK) return field;
    const key = position * KEY_WORDS;
    for (let word = 0; word < KEY_BYTES_MAX / 4; word++) {
      const count = length - 4 * word;
      keys[key + 2 * word] = view.getInt32(from + 4 * word, true);
      keys[key + 2 * word + 1] = count >= 4 ? -1 : (1 << (8 * Math.max(0, count))) - 1;
    }
    keys[key + 6] = length;
    keys[key + 7] = field;
    return field;
  }

  /** One byte per character, so that offsets are those of the text. */
  #load(text: string): void {
    const isAscii = Buffer.byteLength(text) === text.length;
    const ascii = isAscii ? text : text.replace(/[\u0080-\uffff]/g, '\x7F');
    bytes[bytes.write(ascii, 0, TEXT_CHARS_MAX, 'latin1')] = STOP;
    this.#text = text;
  }

  /** The value that starts at `at`, with `#at` set to its end; undefined to give up. So are the following. */
  #value(at: number, depth: number): unknown {
    const code = bytes[at]!;
    if ((code - ZERO) >>> 0 < 10) return this.#natural(at);
    if (code === COLON) return this.#keyword(at + 1);
    if (code === OPEN_VECTOR) return depth < DEPTH_MAX ? this.#vector(at + 1, depth + 1) : undefined;
    if (code === QUOTE) return this.#string(at + 1);
    if (code === MINUS) {
      const number = this.#natural(at + 1);
      return number ? -number : undefined;
    }
    if (!isNil(at)) return undefined;
    this.#at = at + 3;
    return endsToken(bytes[at + 3]!) ? null : undefined;
  }

  #natural(from: number): number | undefined {
    let at = from;
    let number = 0;
    for (let four = fourDigits(at); four >= 0; four = fourDigits(at)) {
      number = number * 10_000 + four;
      at += 4;
    }
    for (let digit = bytes[at]! - ZERO; digit >>> 0 < 10; digit = bytes[++at]! - ZERO)
      number = number * 10 + digit;
    const digits = at - from;
    if (digits === 0 || digits > DIGITS_MAX || !endsToken(bytes[at]!)) return undefined;
    this.#at = at;
    return digits > 1 && bytes[from] === ZERO ? undefined : number;
  }

  #vector(from: number, depth: number): unknown[] | undefined {
    const items: unknown[] = [];
    for (let at = from; ; at = this.#at) {
      while (CLASSES[bytes[at]!] === BLANK) at++;
      if (bytes[at] === CLOSE_VECTOR) {
        this.#at = at + 1;
        return items;
      }
      const item = this.#value(at, depth);
      if (item === undefined) return undefined;
      items.push(item);
    }
  }

  /**
   * Reads `[[:f key value] …]` with small natural numbers and single spaces into `txn`; false for any other.
   */
  #readTxn(from: number): boolean {
    const { fs } = txn;
    let at = from;
    let end = 1;
    let count = 0;
    if (bytes[at] !== OPEN_VECTOR) return false;
    do {
      if (bytes[at + 1] !== OPEN_VECTOR || bytes[at + 2] !== COLON) return false;
      const f = this.#keyword(at + 3);
      if (f === undefined || bytes[this.#at] !== SPACE) return false;
      fs[count] = f;
      words[end] = count++;
      at = readWord(this.#at + 1, end + 1);
      if (at < 0 || bytes[at++] !== SPACE) return false;
      const lengthAt = end + 2;
      end += 3;
      if (bytes[at] === OPEN_VECTOR) {
        if (bytes[at + 1] === CLOSE_VECTOR) at++;
        else {
          do at = readWord(at + 1, end++);
          while (at >= 0 && bytes[at] === SPACE);
          if (at < 0) return false;
        }
        if (bytes[at++] !== CLOSE_VECTOR) return false;
        words[lengthAt] = end - lengthAt - 1;
      } else if (isNil(at)) {
        words[lengthAt] = LENGTH_NULL;
        at += 3;
      } else {
        words[lengthAt] = LENGTH_INT;
        at = readWord(at, end++);
      }
      if (at < 0 || bytes[at++] !== CLOSE_VECTOR || end > words.length) return false;
    } while (bytes[at] === SPACE);
    if (bytes[at] !== CLOSE_VECTOR) return false;
    words[0] = count;
    txn.end = end;
    this.#at = at + 1;
    return true;
  }

  #keyword(from: number): string | undefined {
    let at = from;
    let head = 0;
    let tail = 0;
    for (let code = bytes[at]!; CLASSES[code] === NAME; code = bytes[++at]!) {
      tail = (tail << 8) | (head >>> 24);
      head = (head << 8) | code;
    }
    if (at === from || !endsToken(bytes[at]!)) return undefined;
    this.#at = at;
    this.#slot = -1;
    if (at - from > 8) return this.#copy(from, at);
    const slot = Math.imul(head ^ (tail * 31), 0x9e3779b1) >>> 22;
    if (heads[slot] !== head || tails[slot] !== tail) this.#remember(slot, head, tail, this.#copy(from, at));
    this.#slot = slot;
    return names[slot];
  }

  #remember(slot: number, head: number, tail: number, name: string): void {
    // A property name is interned, so later comparisons with literals need only its address.
    names[slot] = Object.keys({ [name]: 0 })[0]!;
    heads[slot] = head;
    tails[slot] = tail;
    fieldOf[slot] = (FIELDS as readonly string[]).indexOf(name);
  }

  #string(from: number): string | undefined {
    let at = from;
    for (; bytes[at] !== QUOTE; at++) if (bytes[at] === BACKSLASH || bytes[at] === STOP) return undefined;
    this.#at = at + 1;
    return this.#copy(from, at);
  }

  #copy(from: number, to: number): string {
    return to - from > COPIED_CHARS_MAX ? bytes.toString('latin1', from, to) : this.#text!.slice(from, to);
  }
}

/** The value of the four bytes at `at`; -1 unless all are digits. */
function fourDigits(at: number): number {
  const digits = view.getInt32(at, true) ^ 0x30303030;
  if ((((digits + 0x76767676) | digits) & 0x80808080) !== 0) return -1;
  const pairs = (Math.imul(digits, 10) + (digits >> 8)) & 0x00ff00ff;
  return (pairs & 0xff) * 100 + (pairs >> 16);
}

/** Stores a natural number of up to nine digits, and returns its end; -1 if there is none. */
function readWord(from: number, index: number): number {
  let at = from;
  let number = 0;
  for (let digit = bytes[at]! - ZERO; digit >>> 0 < 10; digit = bytes[++at]! - ZERO)
    number = (number * 10 + digit) | 0;
  words[index] = number;
  const digits = at - from;
  return digits === 1 || (digits > 1 && digits <= 9 && bytes[from] !== ZERO) ? at : -1;
}

/** For values of this reader, whose numbers are all safe integers. */
function isNatural(value: unknown): value is number {
  return typeof value === 'number' && value >= 0;
}

function isTag(at: number): boolean {
  for (let i = 0; i < TAG.length; i++) if (bytes[at + i] !== TAG[i]) return false;
  return true;
}

function isNil(at: number): boolean {
  return bytes[at] === LETTER_N && bytes[at + 1] === LETTER_I && bytes[at + 2] === LETTER_L;
}

function endsToken(code: number): boolean {
  const kind = CLASSES[code];
  return kind === BLANK || kind === DELIMITER;
}
