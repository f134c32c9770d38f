/**
 * JSON Lines, the format of faultline's own histories: one object per line, with `time` in nanoseconds. Lines
 * written by other tools may omit some fields.
 */

import { readOpLines } from '../store/history-file.ts';
import { objectOf } from '../store/op-parser.ts';
import { type HistoryFormat, isComment } from './format.ts';
import { firstJsonObject, isCutObject } from './json-items.ts';
import { wrappingField } from './wrapper.ts';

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
      wrappingField(first, () => true) === undefined &&
      !String(first.type).startsWith(':') &&
      /^\s*\{.*\}[ \t\r]*(\n|$)/.test(head)
    );
  },

  read(window, sink) {
    readOpLines(
      window,
      ({ index, type, process, f, value, key, error, node, timeNs }) =>
        sink.addStandard({ index, type, process, f, value, key, error, node, time: timeNs }),
      (line) => {
        if (isComment(line)) sink.skipComment();
        else if (window.isUnended && window.line > 1 && isCutObject(line)) sink.skipCutLine(line);
        else sink.add(objectOf(line));
      },
    );
  },
};
