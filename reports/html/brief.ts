/**
 * Structured values as a few named fields, for the first screen. JSON that is cut to fit would end in the
 * middle of a field. The complete values are in the folded parts of the witness.
 */
import { type History, isRecord, type LogLine, NS_PER_MS, parseLogEvent } from '../../src/index.ts';
import { clip, momentText, plural, valueText } from './format.ts';
import { responseOf } from './operations.ts';
import { structuredLine } from './views/log-fields.ts';

/** A caption of the swimlanes has two lines of 40 characters, which break between words. */
const CAPTION_CHARS_MAX = 68;
const ARGUMENT_CHARS_MAX = 30;
const LIST_CHARS_MAX = 24;
const LOG_CHARS_MAX = 400;

/** `id "s", everyS 10, …`: the fields that fit, and plain values before collections. */
function briefText(value: unknown, charsMax: number): string {
  if (!isRecord(value)) return itemText(value, charsMax);
  const entries = Object.entries(value);
  const isPlain = ([, each]: [string, unknown]): boolean => typeof each !== 'object' || each === null;
  const [first = 'no fields', ...others] = [
    ...entries.filter(isPlain),
    ...entries.filter((entry) => !isPlain(entry)),
  ].map(([name, each]) => `${clip(name, ARGUMENT_CHARS_MAX)} ${itemText(each, charsMax)}`);
  let text = first;
  for (const field of others) {
    if (`${text}, ${field}, …`.length > charsMax) return `${text}, …`;
    text += `, ${field}`;
  }
  return text;
}

function itemText(value: unknown, charsMax: number): string {
  if (isRecord(value)) return `(${briefText(value, charsMax / 2)})`;
  if (!Array.isArray(value)) return valueText(value, charsMax);
  const isShort = !hasRecord(value) && JSON.stringify(value).length <= LIST_CHARS_MAX;
  return isShort ? valueText(value) : `(${plural(value.length, 'item')})`;
}

function hasRecord(value: unknown): boolean {
  return isRecord(value) || (Array.isArray(value) && value.some(hasRecord));
}

/** Undefined if the operation has no fields, or a notation of its own. */
export function briefOpText(history: History, op: number): string | undefined {
  const [argument, response] = [history.valueAt(op), responseOf(history, op)];
  const isStructured = (value: unknown): boolean =>
    isRecord(value) || (Array.isArray(value) && value.some(isRecord));
  if (history.wordingAt(op) !== undefined || ![argument, response].some(isStructured)) return undefined;
  const request = [history.fAt(op), ...(argument == null ? [] : [briefText(argument, ARGUMENT_CHARS_MAX)])];
  const text = request.join(' ');
  if (history.outcomeOf(op) === 'info') return `${text} → ?`;
  const hasResult = response !== null && valueText(response) !== valueText(argument);
  return hasResult ? `${text} → ${briefText(response, CAPTION_CHARS_MAX - text.length - 3)}` : text;
}

/** Log lines, each with its time. An event shows its name and its fields. */
export function briefLogText(lines: readonly LogLine[]): string {
  return lines
    .map(({ timeNs, text }) => `${momentText(timeNs / NS_PER_MS).padStart(9)}  ${eventText(text)}`)
    .join('\n');
}

function eventText(line: string): string {
  const event = structuredLine(line);
  if (event === null) return clip(line, LOG_CHARS_MAX);
  // The line already begins with the time of the run, so the node's wall clock is left out.
  const isTimed = parseLogEvent(line)?.wallMs !== undefined;
  const fields = Object.entries(event.fields).filter(([name]) => !isTimed || name !== 't');
  const text = fields.length === 0 ? '' : briefText(Object.fromEntries(fields), LOG_CHARS_MAX);
  return [event.name, text].filter(Boolean).join('  ');
}
