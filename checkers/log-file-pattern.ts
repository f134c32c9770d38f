/**
 * Searches node logs for a pattern, such as a panic, a failed assertion or detected corruption. Systems often
 * log a problem long before a client can observe it. Jepsen's `log-file-pattern`.
 *
 * An anomaly names no operations, only the node that wrote the line and the time.
 */
import {
  BadInputError,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  type LogLine,
  TRAITS,
} from '../src/index.ts';
import { Findings, nothingExamined, validResult } from './lib/findings.ts';
import { optional, parseOptions, TEXT } from './lib/options.ts';
import { counted, msOf } from './lib/wording.ts';

const NAME = 'log-file-pattern';
/** Words that systems log when they detect that they are broken. Whole words, case-insensitive. */
const PATTERN =
  '\\b(panic|fatal|assertion (failed|failure)|segmentation fault|data race|corrupt(ed|ion)?|unhandled (error|exception))\\b';
/**
 * Only this much of a line is searched, as a pattern may be slow on long lines. The summary notes truncation.
 */
const LINE_CHARS_MAX = 65_536;
const SHOWN_CHARS_MAX = 300;

/** Options of `logFilePattern`. */
export interface LogFilePatternOptions {
  /** A case-insensitive regular expression that no line may match. */
  readonly pattern?: string;
  /** Lines that also match this expression are ignored. */
  readonly ignore?: string;
}

interface Patterns {
  readonly wanted: RegExp;
  readonly ignored: RegExp | undefined;
}

export function logFilePattern(options: LogFilePatternOptions = {}): Checker {
  const { pattern = PATTERN, ignore } = options;
  const patterns = {
    wanted: compiled('pattern', pattern),
    ignored: ignore === undefined ? undefined : compiled('ignore', ignore),
  };
  return {
    name: NAME,
    anomalyTraits: { 'log-pattern': TRAITS.assertion },
    curableByWaiting: [],
    ...configurable(logFilePattern, options),
    readsLogs: true,
    check: (_: History, context) => check(context, patterns),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'no node logs a line that matches a pattern, such as a panic or a failed assertion',
  anomalies: {
    'log-pattern': 'A node logged a line that matches the pattern.',
  },
  create(options) {
    const { pattern, ignore } = parseOptions(NAME, options, {
      pattern: optional(TEXT, PATTERN),
      ignore: optional(TEXT, ''),
    });
    return logFilePattern({ pattern, ...(ignore === '' ? {} : { ignore }) });
  },
};
export default plugin;

function compiled(option: string, source: string): RegExp {
  const inputError = (why: string) =>
    new BadInputError('bad-argument', `option "${option}" of checker ${NAME} is ${why}`);
  if (source === '') throw inputError('empty, and would match every line');
  try {
    return new RegExp(source, 'i');
  } catch (error) {
    throw inputError(`not a regular expression: ${error instanceof Error ? error.message : String(error)}`);
  }
}

function check({ logs }: CheckContext, { wanted, ignored }: Patterns): CheckResult {
  if (logs === undefined) return nothingExamined(NAME, 'log lines', 'this history has no node logs');
  const findings = new Findings();
  const byNode: Record<string, number> = {};
  let cutCount = 0;
  for (const line of logs) {
    if (line.text.length > LINE_CHARS_MAX) cutCount++;
    const text = line.text.slice(0, LINE_CHARS_MAX);
    const match = wanted.exec(text);
    if (match === null || ignored?.test(text) === true) continue;
    byNode[line.node] = (byNode[line.node] ?? 0) + 1;
    findings.add('log-pattern', () => anomalyOf(line, match));
  }
  const cut = cutCount === 0 ? '' : ` (${counted(cutCount, 'long line')} searched in part)`;
  const scope = `${counted(logs.length, 'line')} of the logs${cut}`;
  const stats = { lines: logs.length, pattern: wanted.source, matchesByNode: byNode, linesCut: cutCount };
  const examined: Examined = { count: logs.length, unit: 'log lines', ifNone: 'the nodes logged nothing' };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  return validResult({ checker: NAME, summary: `${scope}: none matches`, stats, examined });
}

function anomalyOf({ node, timeNs, text }: LogLine, match: RegExpExecArray) {
  const shown = text.length <= SHOWN_CHARS_MAX ? text : around(text, match.index);
  return {
    message: `${node} logged at ${(timeNs / 1e9).toFixed(3)} s: ${shown}`,
    ops: [],
    atNs: timeNs,
    detail: { node, timeMs: msOf(timeNs), matched: match[0].slice(0, SHOWN_CHARS_MAX) },
  };
}

/** The excerpt of a long line around the match. */
function around(text: string, index: number): string {
  const start = Math.max(0, index - SHOWN_CHARS_MAX / 3);
  const part = text.slice(start, start + SHOWN_CHARS_MAX);
  return `${start > 0 ? '… ' : ''}${part}${start + SHOWN_CHARS_MAX < text.length ? ' …' : ''}`;
}
