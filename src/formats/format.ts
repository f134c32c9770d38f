/** The interface of a history format: detection and parsing. */
import type { TxnBuffer } from '../core/history/txn-buffer.ts';
import type { OpFields, ParsedOp } from '../store/op-parser.ts';
import type { TextWindow } from '../store/text-window.ts';
import type { CellReader } from './csv-cells.ts';

/** For formats in which a truncated line can look complete. */
export const UNENDED = 'the last line has no end: if the file was cut off there, its value may be too';

/** The `example` of the formats that give only Jepsen's fields. */
export const STANDARD_EVENT: OpFields = { type: 'invoke', process: 0, f: 'read', value: null };

export function isComment(line: string): boolean {
  return /^\s*(#|\/\/)/.test(line);
}

/**
 * The window's remaining text, if it is one line. More lines may be whole operations after a missing bracket.
 */
export function lastLine({ text, mark, isWhole }: TextWindow): string | undefined {
  const rest = text.slice(mark).trim();
  return isWhole && !rest.includes('\n') ? rest : undefined;
}

/** A client's transaction whose fields are valid as they are. `timeNs` is an integer in the file's unit. */
export interface PlainTxn extends ParsedOp {
  readonly process: number;
  readonly value: TxnBuffer;
}

/** Takes the records of a file. Its methods throw `LineError`. */
export interface RecordSink {
  /** A record with any field names. */
  add(record: OpFields): void;
  /** A record that has only `type`, `process`, `f`, `value`, `key`, `time`, `index`, `error` and `node`. */
  addStandard(fields: OpFields): void;
  /** Whether `addStandard` now accepts a `TxnBuffer` as the value of a client's `txn`. */
  readonly takesTxnBuffers: boolean;
  /** Given `takesTxnBuffers`: whether the records so far had numeric processes and times, and no keys. */
  readonly takesPlainTxns: boolean;
  /** Like `addStandard`, but much faster, because there is nothing to convert or infer. */
  addPlainTxn(event: PlainTxn, index: number | undefined): void;
  /** The records that follow are final reads, made after the system had time to converge. */
  startFinalPhase(): void;
  /** The other fields of the object that wraps the records. */
  addMetadata(fields: OpFields): void;
  /** Whether the user has excluded this field. */
  ignores(name: string): boolean;
  skipComment(): void;
  /** A line of text in a table. It is rejected with this problem, unless the user skips its first word. */
  skipText(word: string, problem: string): void;
  /** The table has no header, so the reader has made up the names of its columns. */
  startWithoutHeader(): void;
  /** The file ends inside its last line, which has this text. */
  skipCutLine(text: string): void;
  /** Converts the cells of a column of text. With `mayGroup`, a point may separate thousands. */
  cellReader(name: string, mayGroup: boolean): CellReader;
  /** Reports an assumption. */
  note(message: string): void;
}

export interface HistoryFormat {
  /** Its name in a sentence, as in "read as Jepsen's EDN". */
  readonly title: string;
  /** A one-line description. */
  readonly about: string;
  /** File names that identify the format of an empty or damaged file. */
  readonly extensions: readonly string[];
  /** False if the order of operations across processes is meaningless. */
  readonly realtime: boolean;
  /** Lines are in the true order of events, even if their timestamps lag slightly. */
  readonly isInOrder?: boolean;
  /** Only Jepsen's checkers read this format, and they go by the lines even without indices. */
  readonly isJepsenOnly?: boolean;
  /** A file holds only a part of a history, so it can prove an anomaly but not the absence of one. */
  readonly isExcerpt?: boolean;
  /** A format whose reader names the fields itself is profiled by this record, instead of by a pass. */
  readonly example?: OpFields;
  /** Whether a text with this prefix has the format. Formats are tried in table order. */
  detect(head: string): boolean;
  /** Passes every operation to the sink. Throws `LineError`; `window.line` is the position. */
  read(window: TextWindow, sink: RecordSink): void;
}
