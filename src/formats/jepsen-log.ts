/**
 * Operations as Jepsen and Maelstrom print them: process, type, function and value, either bare (history.txt)
 * or after a logger's prefix (jepsen.log, console output, Porcupine's etcd logs). Columns are separated by
 * tabs or, once copied from a terminal, by spaces. Other lines are skipped and counted, unless they show that
 * operations are missing.
 */
import { excerpt, LineError } from '../store/line-error.ts';
import { NameTable } from '../store/name-table.ts';
import { TextWindow } from '../store/text-window.ts';
import { EdnReader, NOTHING } from './edn-reader.ts';
import { type HistoryFormat, type RecordSink, STANDARD_EVENT, UNENDED } from './format.ts';
import { isoTimeNs } from './times.ts';
import { NO_REASON } from './vocabulary.ts';

/**
 * The prefix ends with the name of a logger, and perhaps a time in brackets. It is bounded so that matching a
 * long line stays linear.
 */
const PREFIX = String.raw`^(?:(.{0,200}?\bjepsen\.[\w.-]+)(?: -|:)?\s+)?(?:\[[ \d.:]{1,40}\]\s+)?`;
const PROCESS = String.raw`:?(\d+|nemesis[\w-]*|(?!type\b)[a-zA-Z][\w-]{0,40}(?=[ \t]))`;
const OPERATION = new RegExp(String.raw`${PREFIX}${PROCESS}\s*:(invoke|ok|fail|info)\s+(\S.*)$`, 's');
/** What only an operation, whole or damaged, looks like. */
const LIKE_OPERATION = new RegExp(
  String.raw`${PREFIX}:?(?:\d+|nemesis)(?:\t|\s*:[a-z]+\s+:)|^[^{]{0,200}?\s\d+\s+:(?:invoke|ok|fail|info)\s+:`,
);
const INTEGER = String.raw`(0|[1-9]\d{0,14})`;
/** Most lines of a register, set or counter test, which need no EDN reader: nil, an integer or a pair. */
const PLAIN_COLUMNS = new RegExp(
  String.raw`^:([a-z][a-z-]*)[ \t]+(?:nil|${INTEGER}|\[${INTEGER} ${INTEGER}\])$`,
);
const SECOND_OPERATION = /\d\s+:(?:invoke|ok|fail|info)\s+:/;
const TIMESTAMP = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d[.,]\d+/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: terminal colours start with an escape character
const COLOURS = /\x1B\[[\d;]*m/g;
const ELLIPSIS = /^[[(]?(?:\.{3,}|…)[\])]?$/;
const ELIDED_VALUE = /(?:\s|^)(?:\.{3}|…)\s*(?:[\])}]|$)/;
const TEST_STARTS = /jepsen\.core\W+(?:Running test|Relative time begins now)/;
const TEST_ENDS = new RegExp(
  String.raw`jepsen\.core\W+(?:Run complete|Analyzing|Analysis complete)|` +
    '^(?:Not linearizable|Everything looks good|Analysis invalid)',
);
/** Jepsen does not print `:final?`, but Maelstrom logs this before its final reads. */
const FINAL_PHASE = /jepsen\.generator\.interpreter\W+Waiting for recovery/;
/** The placeholder that the etcd test client logged instead of a value on a timeout. */
const TIMED_OUT = 'timed-out';

export const jepsenLog: HistoryFormat = {
  title: "Jepsen's log",
  about: "Jepsen's or Maelstrom's log, console output or history.txt: process, :type, :f and value",
  extensions: ['.log'],
  realtime: true,
  example: STANDARD_EVENT,
  isInOrder: true,

  detect(head) {
    if (/^\s*[[({;#](?!\d{4}-|[A-Z]{4})/.test(head) && !/\bjepsen\.(?:util|print)\b/.test(head)) return false;
    const lines = head.replace(COLOURS, '').split('\n');
    return lines.some((line) => OPERATION.test(line.trim()) || TEST_STARTS.test(line));
  },

  read(window, sink) {
    const log = new Log(sink);
    window.eachTrimmedLine((line) =>
      log.add(line.includes('\x1B') ? line.replace(COLOURS, '') : line, window),
    );
    log.finish(window);
  },
};

class Log {
  readonly #sink: RecordSink;
  readonly #names = new NameTable();
  #skipped = 0;
  #repeated = 0;
  #failedCas = 0;
  /** The last line that held an operation. */
  #last: string | undefined;
  /** Why no further operation may follow. */
  #gap: string | undefined;
  #hasEnded = false;
  #isMaelstrom = false;
  /** Undefined if the first operation has no timestamp. */
  #timeNs: number | undefined;

  constructor(sink: RecordSink) {
    this.#sink = sink;
  }

  add(line: string, window: TextWindow): void {
    const match = OPERATION.exec(line);
    if (match === null) {
      this.#skip(line, window);
      return;
    }
    if (this.#gap !== undefined) throw new LineError(this.#gap);
    // The report of a failed test repeats operations, without the prefix of the logger.
    if (this.#hasEnded && this.#last !== undefined && match[1] === undefined) {
      this.#repeated++;
      return;
    }
    if (this.#hasEnded && this.#last !== undefined)
      throw new LineError('an operation is logged after the end of the run; check each test on its own');
    this.#hasEnded = false;
    const [, prefix = '', process, type, rest] = match;
    const { f, value, error } = (process!.startsWith('nemesis') ? faultColumnsOf : columnsOf)(
      rest!,
      this.#names,
    );
    const isTimedOut = value === TIMED_OUT && type !== 'invoke' && type !== 'ok';
    const lacksReason = type === 'fail' && f === 'cas' && error === undefined && !isTimedOut;
    if (lacksReason) this.#failedCas++;
    this.#sink.addStandard({
      type,
      process,
      f,
      value: isTimedOut ? null : value,
      error: error ?? (isTimedOut ? TIMED_OUT : lacksReason ? NO_REASON : undefined),
      time: this.#timeOf(prefix),
    });
    this.#last = line;
  }

  /** A logger's clock only labels the lines; their order is that of the events. */
  #timeOf(prefix: string): string | undefined {
    if (this.#last !== undefined && this.#timeNs === undefined) return undefined;
    const exactNs = isoTimeNs(TIMESTAMP.exec(prefix)?.[0] ?? '');
    const timeNs = exactNs === undefined ? this.#timeNs : Number(exactNs);
    if (timeNs === undefined) return undefined;
    this.#timeNs = Math.max(timeNs, this.#timeNs ?? 0);
    return new Date(Math.round(this.#timeNs / 1e6)).toISOString();
  }

  #skip(line: string, window: TextWindow): void {
    const last = this.#last;
    if (!this.#hasEnded && LIKE_OPERATION.test(line))
      throw new LineError(`not a whole operation (process, :type, :f and value): ${excerpt(line)}`);
    this.#hasEnded ||= TEST_ENDS.test(line);
    this.#isMaelstrom ||= line.includes(' maelstrom.');
    this.#skipped++;
    if (last === undefined) return;
    if (window.isUnended && !this.#hasEnded && (line[0] === last[0] || /^\d/.test(line)))
      this.#sink.skipCutLine(line);
    if (ELLIPSIS.test(line))
      this.#gap ??= `operations are missing: line ${window.line} is "${excerpt(line)}"`;
    if (TEST_STARTS.test(line))
      this.#gap ??= `another test starts at line ${window.line}; check each on its own`;
    if (this.#isMaelstrom && FINAL_PHASE.test(line)) this.#sink.startFinalPhase();
  }

  finish(window: TextWindow): void {
    if (this.#last === undefined && this.#skipped > 0)
      throw new LineError('no line up to here holds an operation: process, :type, :f and value');
    if (this.#failedCas > 0)
      this.#sink.note(
        'a failed cas is taken to have had no effect; only with -o failObserves=true must it have found another value',
      );
    if (this.#repeated > 0)
      this.#sink.note(`operations in the report after the run were skipped: ${this.#repeated}`);
    if (this.#skipped > 0) this.#sink.note(`lines without an operation were skipped: ${this.#skipped}`);
    if (window.isUnended && !this.#hasEnded) this.#sink.note(UNENDED);
  }
}

/** The function, the value, and the rest of the line as the error. */
function columnsOf(text: string, names: NameTable): { f: unknown; value: unknown; error?: unknown } {
  const plain = PLAIN_COLUMNS.exec(text);
  if (plain !== null) {
    const [, f, number, first, second] = plain;
    if (first !== undefined) return { f, value: [Number(first), Number(second)] };
    return { f, value: number === undefined ? null : Number(number) };
  }
  const window = new TextWindow([text]);
  const reader = new EdnReader(window, names);
  const f = reader.next();
  const valueStart = window.at;
  const value = reader.next();
  if (value === NOTHING)
    throw new LineError('the operation has no value; an absent value must be written as nil');
  if (typeof value !== 'string' && ELIDED_VALUE.test(window.text.slice(valueStart, window.at)))
    throw new LineError('the value was abbreviated with "..."; use history.edn');
  const rest = window.text.slice(window.at).trim();
  if (SECOND_OPERATION.test(rest)) throw new LineError('the line holds more than one operation');
  return rest === '' ? { f, value } : { f, value, error: errorOf(rest) };
}

/**
 * A fault's value may be any Java object, and no verdict depends on it, so text that is not EDN stays text.
 */
function faultColumnsOf(text: string, names: NameTable): ReturnType<typeof columnsOf> {
  try {
    return columnsOf(text, names);
  } catch (thrown) {
    const [, f, value] = /^:(\S+)\s+(.*)$/s.exec(text) ?? [];
    if (!(thrown instanceof LineError) || value === undefined || SECOND_OPERATION.test(value)) throw thrown;
    return { f, value };
  }
}

function errorOf(text: string): unknown {
  try {
    const reader = new EdnReader(new TextWindow([text]));
    const error = reader.next();
    return reader.next() === NOTHING ? error : text;
  } catch (thrown) {
    if (thrown instanceof LineError) return text;
    throw thrown;
  }
}
