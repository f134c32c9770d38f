/**
 * Plume's format, also used by PolySI, IsoVista and AWDIT: one `w(key,value,session,transaction)` per line.
 * Transaction -1 marks aborted operations. Keys start at 0, so a read of an unwritten 0 is a read of the
 * initial state, which is null here.
 */
import type { Key } from '../core/history/op.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { wholeNumber } from './edn-values.ts';
import { type HistoryFormat, type RecordSink, STANDARD_EVENT } from './format.ts';
import { type MicroOp, Sessions } from './sessions.ts';

const MICRO_OP = /^([rw])\(\s*(\d+)\s*,\s*(\d+)\s*,\s*(\d+)\s*,\s*(-1|\d+)\s*\)$/;
const ABORTED = '-1';
const INITIAL = 0;

export const plume: HistoryFormat = {
  title: "Plume's text",
  about: "Plume's and IsoVista's sessions of transactions: r(key,value,session,transaction)",
  extensions: [],
  realtime: false,
  example: STANDARD_EVENT,

  detect(head) {
    return /^\s*[rw]\(\s*\d+\s*,\s*\d+\s*,\s*\d+\s*,\s*-?\d+\s*\)/.test(head);
  },

  read(window, sink) {
    const reading = new Reading();
    window.eachTrimmedLine((line) => reading.add(line));
    reading.giveTo(sink);
  },
};

interface OpenTxn {
  readonly session: number;
  readonly micros: MicroOp[];
}

/** A transaction's lines are usually, but not necessarily, contiguous. */
class Reading {
  readonly #txns = new Map<string, OpenTxn>();
  readonly #initialWritten = new Set<Key>();
  #aborted = 0;

  add(line: string): void {
    const match = MICRO_OP.exec(line);
    if (match === null) throw new LineError(`not w(key,value,session,transaction): ${excerpt(line)}`);
    const [, f, key, value, session, txn] = match as unknown as [
      string,
      'r' | 'w',
      string,
      string,
      string,
      string,
    ];
    const micro: MicroOp = [f, wholeNumber(key), wholeNumber(value)];
    if (f === 'w' && micro[2] === INITIAL) this.#initialWritten.add(micro[1]);
    // Aborted operations are not grouped in the file, so each becomes its own transaction.
    const name = txn === ABORTED ? `aborted ${this.#aborted++}` : `${session} ${txn}`;
    const open = this.#txns.get(name);
    if (open === undefined) this.#txns.set(name, { session: processOf(session), micros: [micro] });
    else open.micros.push(micro);
  }

  giveTo(sink: RecordSink): void {
    const sessions = new Sessions();
    for (const [name, { session, micros }] of this.#txns) {
      sessions.add(session, micros, { aborted: name.startsWith('aborted') });
    }
    this.#txns.clear();
    let initialReads = 0;
    sessions.giveTo(sink, (micro) => {
      const isInitial = micro[0] === 'r' && micro[2] === INITIAL && !this.#initialWritten.has(micro[1]);
      if (!isInitial) return micro;
      initialReads++;
      return ['r', micro[1], null];
    });
    if (initialReads > 0)
      sink.note('a read of 0 is taken as the initial state, null, if 0 was never written');
    if (this.#aborted > 0) {
      const how = 'each taken as a transaction of its own that failed';
      sink.note(`aborted operations (transaction -1), ${how}: ${this.#aborted}`);
    }
  }
}

function processOf(session: string): number {
  const number = Number(session);
  if (number < 2 ** 31) return number;
  throw new LineError(`the session ${session} is too large a number`);
}
