/** Reduces a log message of many lines, such as a stack trace, to the lines that say what happened. */
import type { LogLine } from './cluster.ts';
import { isHarnessLine } from './harness-lines.ts';

/** A program may write each line of a message separately. */
const CONTINUATION_NS_MAX = 1e6;
/** A single space may only pad the name of a log level. */
const INDENTED = /^(?: {2}|\t)/;
const HEADINGS_MAX = 5;
const WORD = /[\p{L}\p{N}]/u;
const STRUCTURED_EVENT = /^(?:\S+ )?\{.*\}$/;

/**
 * The consecutive lines of one node at one instant are a message. Without any indentation they are kept,
 * because virtual time stands still while a node logs unrelated events.
 */
export function withMessagesFolded(logs: readonly LogLine[]): LogLine[] {
  return logMessages(logs).flatMap(tellingLines);
}

/** The last messages of one node that fit into `linesMax` lines. None begins inside a stack trace. */
export function lastMessages(logs: readonly LogLine[], linesMax: number): LogLine[] {
  const outlines = logMessages(logs).flatMap((message) =>
    message.some(isDetail) ? [outline(message)] : message.map((line) => [line]),
  );
  const lines: LogLine[] = [];
  for (const each of outlines.reverse()) {
    if (lines.length > 0 && lines.length + each.length > linesMax) break;
    lines.unshift(...each);
  }
  return lines;
}

/** The first headings of a message and its last one, each with the number of lines omitted after it. */
function outline(message: readonly LogLine[]): LogLine[] {
  const lines = message.filter(({ text }) => WORD.test(text));
  const headings = [...lines.keys()].filter((i) => i === 0 || !isDetail(lines[i]!));
  const kept = headings.filter((_, i) => i < HEADINGS_MAX - 1 || i === headings.length - 1);
  return kept.map((position, i) => {
    const [line, count] = [lines[position]!, (kept[i + 1] ?? lines.length) - position - 1];
    return count === 0
      ? line
      : { ...line, text: `${line.text} … (${count} more ${count === 1 ? 'line' : 'lines'})` };
  });
}

function logMessages(logs: readonly LogLine[]): LogLine[][] {
  const messages: LogLine[][] = [];
  const latest = new Map<string, LogLine[]>();
  for (const line of logs) {
    const message = latest.get(line.node);
    if (message !== undefined && continues(message.at(-1)!, line)) message.push(line);
    else messages.push(latest.set(line.node, [line]).get(line.node)!);
  }
  return messages;
}

function continues(previous: LogLine, line: LogLine): boolean {
  if (isEvent(previous) || isEvent(line)) return false;
  return line.timeNs - previous.timeNs <= (isDetail(line) ? CONTINUATION_NS_MAX : 0);
}

function isEvent({ text }: LogLine): boolean {
  return STRUCTURED_EVENT.test(text) || isHarnessLine(text);
}

function isDetail({ text }: LogLine): boolean {
  return INDENTED.test(text) || !WORD.test(text);
}

/**
 * The first line, and the heading of the last indented block. A heading that ends with a colon only announces
 * its block, and the line after the block then has the result.
 */
function tellingLines(message: readonly LogLine[]): readonly LogLine[] {
  const lines = message.filter(({ text }) => WORD.test(text));
  const blockEnd = lines.findLastIndex(isDetail);
  if (blockEnd === -1) return message;
  const heading = lines.slice(0, blockEnd).findLast((line) => !isDetail(line));
  const result =
    heading === undefined || heading.text.trimEnd().endsWith(':') ? lines[blockEnd + 1] : undefined;
  const [first, second] = [lines[0]!, result ?? heading];
  return second === undefined || second.text === first.text ? [first] : [first, second];
}
