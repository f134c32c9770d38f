/**
 * AWDIT's test format: one `r key value` or `w key value` per line; a line of `-` ends a transaction and a
 * line of `=` a session. Keys and values are integers.
 */
import { excerpt, LineError } from '../store/line-error.ts';
import { wholeNumber } from './edn-values.ts';
import { type HistoryFormat, STANDARD_EVENT, UNENDED } from './format.ts';
import { type MicroOp, Sessions } from './sessions.ts';

const MICRO_OP = /^([rw])\s+(\d+)\s+(\d+)$/;
const TXN_ENDS = /^-+$/;
const SESSION_ENDS = /^=+$/;

export const awdit: HistoryFormat = {
  title: "AWDIT's text",
  about: "AWDIT's sessions of transactions: r key value, w key value, ----- and =====",
  extensions: [],
  realtime: false,
  example: STANDARD_EVENT,

  detect(head) {
    return /^\s*([rw][ \t]+\d+[ \t]+\d+|-+|=+)[ \t]*\r?(\n|$)/.test(head);
  },

  read(window, sink) {
    const sessions = new Sessions();
    let session = 0;
    let micros: MicroOp[] = [];
    const endTxn = () => {
      if (micros.length > 0) sessions.add(session, micros);
      micros = [];
    };
    window.eachTrimmedLine((line) => {
      if (TXN_ENDS.test(line)) endTxn();
      else if (SESSION_ENDS.test(line)) {
        endTxn();
        session++;
      } else micros.push(microOpOf(line));
    });
    endTxn();
    sessions.giveTo(sink);
    if (window.isUnended) sink.note(UNENDED);
  },
};

function microOpOf(line: string): MicroOp {
  const match = MICRO_OP.exec(line);
  if (match === null) throw new LineError(`neither "r key value" nor "w key value": ${excerpt(line)}`);
  return [match[1] as 'r' | 'w', wholeNumber(match[2]!), wholeNumber(match[3]!)];
}
