/**
 * JSON Lines, the format of faultline's own histories: one object per line, with `time` in nanoseconds. Lines
 * written by other tools may omit some fields.
 */
import { readOpLines } from '../store/history-file.ts';
import { objectOf } from '../store/op-parser.ts';
import type { HistoryFormat } from './format.ts';
import { firstJsonObject } from './json-items.ts';

export const jsonl: HistoryFormat = {
  title: 'JSON Lines',
  about: 'JSON Lines, as faultline writes them: {"type","process","f","value","time",…}',
  extensions: ['.jsonl'],
  realtime: true,

  /** Objects without times, with `:keyword`s or on several lines are those of other tools. */
  detect(head) {
    const first = firstJsonObject(head);
    return (
      first?.time !== undefined &&
      !String(first.type).startsWith(':') &&
      /^\s*\{.*\}[ \t\r]*(\n|$)/.test(head)
    );
  },

  read(window, sink) {
    readOpLines(
      window,
      ({ index, type, process, f, value, key, error, node, timeNs }) =>
        sink.addStandard({ index, type, process, f, value, key, error, node, time: timeNs }),
      (line) => sink.add(objectOf(line)),
    );
  },
};
