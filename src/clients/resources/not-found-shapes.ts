/**
 * Tells the application's own 404 from that of a gateway which has lost its route to the application.
 *
 * A shape is the media type and the words of a response, in which `*` stands for any words. The application's
 * `{"error":"no note 17"}` has the shape `application/json: error no note *`. Neither Traefik's plain
 * `404 page not found` nor Kong's `{"message":"no Route matched with those values"}` has that shape.
 */
import type { Completion } from '../../core/history/op.ts';
import type { Response } from '../protocol.ts';
import type { ResourceAttempt } from './resource.ts';

export const MISSING_STATUSES: readonly number[] = [404, 410];

/** A response to a request for a missing record, and the id in that request. */
export interface Miss {
  readonly response: Response;
  readonly id: unknown;
}

const WORD = /[\p{L}\p{N}_-]+/gu;
const WORDS_MAX = 24;
const CHARS_MAX = 4096;

/** The responses must have the same cause. The words in which they differ, such as a trace id, become `*`. */
export function commonShape(misses: readonly Miss[]): string {
  const [first = [], ...others] = misses.map(stableWords);
  const sharedCount = (at: (i: number) => number): number => {
    const count = first.findIndex((_, i) => others.some((words) => words.at(at(i)) !== first.at(at(i))));
    return count < 0 ? first.length : count;
  };
  const isConstant = others.every((words) => words.join() === first.join());
  const head = sharedCount((i) => i);
  const lengthMin = Math.min(first.length, ...others.map(({ length }) => length));
  const tail = Math.min(
    sharedCount((i) => -1 - i),
    lengthMin - head,
  );
  const words = isConstant ? first : [...first.slice(0, head), '*', ...first.slice(first.length - tail)];
  const text = words.join(' ').replace(/\*( \*)+/g, '*');
  return `${mediaType(misses[0]!.response)}: ${text}`.trim();
}

export function hasShape(response: Response, shape: string): boolean {
  const [type, ...rest] = shape.split(':');
  const [head = '', ...parts] = rest
    .join(':')
    .split('*')
    .map((part) => spaced(wordsIn(part)));
  const text = spaced(wordsIn(response.text));
  if (type!.trim() !== mediaType(response) || !text.startsWith(head)) return false;
  const tail = parts.pop();
  if (tail === undefined) return text === head;
  let from = head.length;
  for (const part of parts) {
    const at = text.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return text.slice(from).endsWith(tail);
}

/** Without `shapes`, nothing is known about the application's responses, and every 404 counts as its own. */
export function withoutForeignMiss(
  attempt: ResourceAttempt,
  shapes: readonly string[] | undefined,
): ResourceAttempt {
  const { completion, ending } = attempt;
  if (shapes === undefined || ending === undefined) return attempt;
  const { response } = ending;
  const isNotFound = completion.type === 'fail' || attempt.record === null;
  if (!isNotFound || !MISSING_STATUSES.includes(response.status!)) return attempt;
  if (shapes.some((shape) => hasShape(response, shape))) return attempt;
  const message = `the status is ${response.status}, but the response is not among the "notFoundShapes" of the application`;
  const foreign: Completion = { type: 'info', error: 'foreign-response', message };
  return { ...attempt, completion: foreign };
}

/** A word with a digit is likely to be an id, a time or a count. */
function stableWords({ response, id }: Miss): string[] {
  const ofId = new Set([String(id), encodeURIComponent(String(id))].flatMap(wordsIn));
  const words = wordsIn(response.text).map((word) => (/\d/.test(word) || ofId.has(word) ? '*' : word));
  const isLong = words.length > WORDS_MAX || response.text.length > CHARS_MAX;
  return isLong ? [...words.slice(0, Math.min(WORDS_MAX, words.length - 1)), '*'] : words;
}

function wordsIn(text: string): string[] {
  return text.slice(0, CHARS_MAX).match(WORD) ?? [];
}

/** Each word has its own pair of spaces, so that a search for some words finds only whole words. */
function spaced(words: readonly string[]): string {
  return words.map((word) => ` ${word} `).join('');
}

function mediaType({ headers = {} }: Response): string {
  return String(headers['content-type'] ?? 'none')
    .split(';')[0]!
    .trim()
    .toLowerCase();
}
