/** The interface of a history format: detection and parsing. */
import type { TxnBuffer } from '../core/history/txn-buffer.ts';
import type { OpFields, ParsedOp } from '../store/op-parser.ts';
import type { TextWindow } from '../store/text-window.ts';
import type { Lessons } from './lessons.ts';
import type { TimePointsOption } from './time-points.ts';

/** For formats in which a truncated line can look complete. */
export const UNENDED = 'the last line has no end: if the file was cut off there, its value may be too';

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
  readonly lessons: Lessons;
  /** What a point in a time means, if the user has said so. */
  readonly timePoints?: TimePointsOption | undefined;
  /** Whether the field with this name in the file holds a time. */
  isTime?(name: string): boolean;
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
  /** Whether a text with this prefix has the format. Formats are tried in table order. */
  detect(head: string): boolean;
  /** Passes every operation to the sink. Throws `LineError`; `window.line` is the position. */
  read(window: TextWindow, sink: RecordSink): void;
}
