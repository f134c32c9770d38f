/**
 * Encodes marks as values in the format of an example, and finds them again. Each value also holds the tag of
 * its run, so that the records of the user and of other runs never look like those of this run.
 */
import { BadInputError } from '../../core/errors.ts';
import type { Mark } from '../../core/resources.ts';
import { placeholdersIn } from '../template.ts';
import { enclosingList, fieldAt, pathsIn } from './paths.ts';

type Format = 'text' | 'uuid' | 'integer';

/** Stands for a value without a mark in a stored or printed response. */
export const HIDDEN = '…';

/** A tag without vowels spells no word that a server might filter or that a user might have written. */
const TAG_LETTERS = 'bcdfghjklmnpqrstvwxz';
const TAG_LENGTH = 5;
/** An integer has its mark in the last six digits. The tag before them keeps the integer below 2^31. */
const INTEGER_MARKS = 1_000_000;
const INTEGER_TAGS = { first: 100, count: 2000 } as const;
/** Spare marks are as long as those of a long run, so the check notices a field that would cut them. */
const FIRST_SPARE = 900_000;

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
const UUID_MARK_DIGITS = 12;
/** Dates, times, decimals, telephone numbers and colours have no room for a tag. */
const RIGID_TEXT = /^([+(-]?\d[\d\s.,:/()+TZ-]*|#[\da-fA-F]{3,8})$/;
const URL_PARTS = /^([a-z][a-z\d+.-]*:\/\/[^/?#\s]+)\/?([^?#\s]*\/)?[^?#\s.]*(\S*)$/i;
/** An e-mail address, a host name or a file name is valid only with its ending. */
const FIXED_ENDING = /^(?:[^\s@]+(@[^\s@]+)|[\w-]+((?:\.[\w-]+)+))$/;
/** A word that is not part of an HTML tag. */
const WORD = /<[^<>]*>|([\p{L}\p{N}]+)/gu;

/** Returns undefined if a value like the example cannot hold a mark. */
export function markFormat(example: unknown): Format | undefined {
  if (Number.isInteger(example)) return 'integer';
  if (typeof example !== 'string' || placeholdersIn(example).length > 0) return undefined;
  if (UUID.test(example)) return 'uuid';
  if (/^\d+$/.test(example)) return 'integer';
  return RIGID_TEXT.test(example) ? undefined : 'text';
}

/** The fields that can hold marks. A list has at most one, because an update replaces all of its items. */
export function markablePaths(example: unknown): string[] {
  const paths = pathsIn(example).filter((path) => markFormat(fieldAt(example, path)) !== undefined);
  const units = paths.map((path) => enclosingList(example, path) ?? path);
  return paths.filter((_, i) => units.indexOf(units[i]!) === i);
}

export class Marks {
  readonly #tag: string;
  readonly #integerBase: number;
  readonly #uuidPrefix: string;
  readonly #patterns: Readonly<Record<'text' | 'uuid', RegExp>>;
  #nextSpare = FIRST_SPARE;

  /** All tags derive from the UUID, which the simulator draws from the run's seed. */
  constructor(uuid: string = crypto.randomUUID()) {
    const random = Number.parseInt(uuid.slice(-UUID_MARK_DIGITS), 16);
    const { length } = TAG_LETTERS;
    const letterAt = (i: number): string => TAG_LETTERS[Math.floor(random / length ** i) % length]!;
    this.#tag = Array.from({ length: TAG_LENGTH }, (_, i) => letterAt(i)).join('');
    this.#integerBase = (INTEGER_TAGS.first + (random % INTEGER_TAGS.count)) * INTEGER_MARKS;
    this.#uuidPrefix = uuid.slice(0, -UUID_MARK_DIGITS);
    this.#patterns = {
      text: new RegExp(`${this.#tag}(\\d+)`, 'gi'),
      uuid: new RegExp(`${this.#uuidPrefix.replaceAll('-', '-?')}(\\d{${UUID_MARK_DIGITS}})`, 'gi'),
    };
  }

  /** A new mark or key for a record that is not part of the load. */
  spare(): Mark {
    return this.#nextSpare++;
  }

  /** Whether `spare` has returned the value. */
  isSpare(value: unknown): boolean {
    return typeof value === 'number' && value >= FIRST_SPARE && value < this.#nextSpare;
  }

  valueFor(example: unknown, mark: Mark): string | number {
    const format = markFormat(example);
    if (format === 'uuid') return this.#uuidPrefix + String(mark).padStart(UUID_MARK_DIGITS, '0');
    if (format !== 'integer') return textWithToken(String(example), this.#tag + mark);
    if (mark >= INTEGER_MARKS)
      throw new BadInputError('too-large', `an integer field holds only marks below ${INTEGER_MARKS}`);
    return typeof example === 'string' ? String(this.#integerBase + mark) : this.#integerBase + mark;
  }

  /** Returns undefined if the value has no mark of this run, or several different ones. */
  markIn(example: unknown, value: unknown): Mark | undefined {
    const format = markFormat(example) ?? 'text';
    if (format === 'integer') {
      const mark = Number(typeof value === 'object' ? Number.NaN : value) - this.#integerBase;
      return Number.isInteger(mark) && mark > 0 && mark < INTEGER_MARKS ? mark : undefined;
    }
    // A server may return a text inside an object, as in { raw, rendered }.
    const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
    const found = [...text.matchAll(this.#patterns[format])].map((match) => Number(match[1]));
    return found.every((mark) => mark === found[0]) ? found[0] : undefined;
  }

  /** Whether a text or a number holds a mark of this run, in any format. */
  isTagged(value: unknown): boolean {
    if (this.markIn(0, value) !== undefined) return true;
    if (typeof value !== 'string') return false;
    const { text, uuid } = this.#patterns;
    return value.search(text) >= 0 || value.search(uuid) >= 0;
  }

  /** The placeholders that are unique to a record. A letter keeps the texts from looking like marks. */
  keyValues(key: number): { key: string; 'key.number': number; 'key.uuid': string } {
    return {
      key: `${this.#tag}k${key}`,
      'key.number': this.#integerBase + key,
      'key.uuid': `${this.#uuidPrefix}a${String(key).padStart(UUID_MARK_DIGITS - 1, '0')}`,
    };
  }
}

/** Whether the value is the example's text with a mark of any run, such as one that has left its records. */
export function isMarkOfAnyRun(example: unknown, value: unknown): boolean {
  if (markFormat(example) !== 'text' || typeof value !== 'string') return false;
  const plain = (text: string): string => text.replace(/<[^<>]*>|\s/g, '').toLowerCase();
  const tokens = value.match(new RegExp(`[${TAG_LETTERS}]{${TAG_LENGTH}}\\d+`, 'gi')) ?? [];
  return tokens.some((token) => plain(textWithToken(String(example), token)) === plain(value));
}

/** The token replaces one word, so that the text still passes the validation that the example passes. */
export function textWithToken(example: string, token: string): string {
  const [, origin, directory = '', rest] = URL_PARTS.exec(example) ?? [];
  if (origin !== undefined) return `${origin}/${directory}${token}${rest}`;
  const ending = FIXED_ENDING.exec(example);
  if (ending !== null) return token + (ending[1] ?? ending[2]);
  const last = [...example.matchAll(WORD)].findLast((match) => match[1] !== undefined);
  if (last === undefined) return example + token;
  const isUpperCase = example === example.toUpperCase() && example !== example.toLowerCase();
  // A long word keeps its length, because its field may have a minimum.
  const word = [...last[0]].slice(0, -token.length).join('') + (isUpperCase ? token.toUpperCase() : token);
  return example.slice(0, last.index) + word + example.slice(last.index + last[0].length);
}
