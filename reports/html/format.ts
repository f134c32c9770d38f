/** Formats numbers, times, values and operations for the page. */
import {
  clippedToFit as clip,
  type History,
  isRecord,
  type LogLine,
  MS_PER_S,
  nameInWords,
} from '../../src/index.ts';

export { clip };

const MS_PER_MIN = 60 * MS_PER_S;
const VALUE_CHARS_MAX = 160;
const FIELDS_CHARS_MAX = 400;

/** `12,345` */
export function countText(count: number): string {
  return String(Math.round(count)).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}

/** `1 operation`, `12,345 operations` */
export function plural(count: number, noun: string): string {
  return `${countText(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** A time within the run: `12.345 s` */
export function momentText(ms: number): string {
  return `${(ms / MS_PER_S).toFixed(3)} s`;
}

/** `from 1.000 s to 2.500 s`, or `at 1.000 s` if both round to the same millisecond. */
export function periodText(fromMs: number, untilMs: number): string {
  const [from, until] = [momentText(fromMs), momentText(untilMs)];
  return from === until ? `at ${from}` : `from ${from} to ${until}`;
}

/** A duration with three significant digits: `340 µs`, `1.24 ms`, `2.05 s` */
export function durationText(ms: number): string {
  if (ms < 1) return `${Math.round(ms * 1000)} µs`;
  if (ms < MS_PER_S) return `${digits3(ms)} ms`;
  return `${digits3(ms / MS_PER_S)} s`;
}

/** A sum of many runs: `42 min`, `3.1 h`. */
export function longDurationText(ms: number): string {
  if (ms < 10 * MS_PER_MIN) return durationText(ms);
  return ms < 100 * MS_PER_MIN ? `${digits3(ms / MS_PER_MIN)} min` : `${digits3(ms / MS_PER_MIN / 60)} h`;
}

function digits3(value: number): string {
  if (value >= 100) return countText(value);
  return value >= 10 ? value.toFixed(1) : value.toFixed(2);
}

/** Any value as one line of JSON, truncated if it is long. */
export function valueText(value: unknown, charsMax: number = VALUE_CHARS_MAX): string {
  return clip(jsonText(value), charsMax);
}

function jsonText(value: unknown): string {
  try {
    return JSON.stringify(value) ?? 'null';
  } catch {
    return String(value);
  }
}

/** An invocation with its result: `write 3`, `read → 1`, `cas [1,2] → ?`. */
export function opText(history: History, invocation: number, charsMax?: number): string {
  const { argument, output } = argumentAndResult(history, invocation, charsMax);
  const request = argument === null ? history.fAt(invocation) : `${history.fAt(invocation)} ${argument}`;
  return output === null ? request : `${request} → ${output}`;
}

/**
 * The argument, and the result if it differs. An indeterminate result is a question mark, and a failed
 * operation has none.
 */
export function argumentAndResult(history: History, invocation: number, charsMax?: number) {
  const value = history.valueAt(invocation);
  const outcome = history.outcomeOf(invocation);
  const wording = history.wordingAt(invocation);
  if (wording !== undefined) {
    const clipped = (text: string): string => clip(text, charsMax ?? VALUE_CHARS_MAX);
    return {
      argument: clipped(wording.argument),
      output: outcome === 'info' ? '?' : clipped(wording.result) || null,
    };
  }
  if (isMicroOps(value)) {
    const completed = outcome === 'ok' ? history.valueAt(history.pairOf(invocation)) : value;
    const steps = isMicroOps(completed) ? completed : value;
    const argument = clip(
      steps.map((each) => microOpText(each, history.fAt(invocation))).join(', '),
      charsMax ?? VALUE_CHARS_MAX,
    );
    return { argument, output: outcome === 'info' ? '?' : null };
  }
  const argument = value === null || value === undefined ? null : valueText(value, charsMax);
  if (outcome !== 'ok') return { argument, output: outcome === 'info' ? '?' : null };
  const response = valueText(history.valueAt(history.pairOf(invocation)), charsMax);
  // For an operation that returns data, null is a result too.
  const returnsData = ['read', 'take'].includes(history.accessAt(invocation));
  const isInformative = argument === null ? response !== 'null' || returnsData : response !== argument;
  return { argument, output: isInformative ? response : null };
}

type MicroOp = readonly [f: string, ...rest: unknown[]];

/** A transaction is a list of micro-operations, each a list that starts with its name. */
function isMicroOps(value: unknown): value is readonly MicroOp[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((each) => Array.isArray(each) && typeof each[0] === 'string')
  );
}

/** `r 1 [2,3]`, `append 1 4`, without the name of the operation. */
function microOpText([name, ...rest]: MicroOp, f: string): string {
  return [...(name === f ? [] : [name]), ...rest.map(jsonText)].join(' ');
}

/** Fields as text: `messages stopped 214, signal SIGKILL`; by node: `damaged n5: (file wal, bytes 4)`. */
export function fieldsText(fields: Readonly<Record<string, unknown>>): string {
  const parts = Object.entries(fields).map(
    ([name, value]) => `${clip(nameInWords(name), VALUE_CHARS_MAX)} ${fieldText(value)}`,
  );
  return clip(parts.join(', '), FIELDS_CHARS_MAX);
}

function fieldText(value: unknown): string {
  if (!isRecord(value)) return plainText(value);
  const parts = Object.entries(value).map(([name, inner]) => {
    const text = isRecord(inner) ? `(${fieldsText(inner)})` : plainText(inner);
    return `${clip(name, VALUE_CHARS_MAX)}: ${text}`;
  });
  return parts.length === 0 ? 'none' : parts.join('; ');
}

/** Sorts `n2` before `n10`. */
export function naturalOrder(a: string, b: string): number {
  return a.length - b.length || Number(a > b) - Number(a < b);
}

export function capitalised(sentence: string): string {
  return sentence.charAt(0).toUpperCase() + sentence.slice(1);
}

/** A command in pieces between which a line may break: at spaces, and after the commas of a list. */
export function commandPieces(command: string): { text: string; isWordEnd: boolean }[] {
  return command
    .split(/(?<=[ ,])/)
    .map((piece) => ({ text: piece.replace(/ $/, ''), isWordEnd: piece.endsWith(' ') }));
}

function isTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.length > 0 && value.every((item) => typeof item === 'string');
}

/** Text as it is, also in a list, and everything else as JSON. */
export function plainText(value: unknown): string {
  if (isTexts(value)) return clip(value.join(' '), VALUE_CHARS_MAX);
  return typeof value === 'string' ? clip(value, VALUE_CHARS_MAX) : valueText(value);
}

const LINE_CHARS_MAX = 400;

/** Log lines, each with its time. */
export function logText(lines: readonly LogLine[]): string {
  const texts = lines.map(({ timeNs, text }) => {
    const seconds = (timeNs / 1e9).toFixed(6).padStart(12);
    return `${seconds} s  ${clip(text, LINE_CHARS_MAX)}`;
  });
  return texts.join('\n');
}
