/**
 * Events as plain words, one on each line, as small test programs print them: `2 Call Write 10`, then
 * `2 Return Write`. The lines are in the order of the events.
 */
import { excerpt, LineError } from '../store/line-error.ts';
import { wholeNumber } from './edn-values.ts';
import { type HistoryFormat, isComment, UNENDED } from './format.ts';
import { functionOf, isRead, typeNamed } from './vocabulary.ts';

/** A process ends with a digit, which tells the first line from the header of a table. */
const EVENT = /^([\w-]{0,40}\d):?\s+([a-z]+)\s+([a-z][\w-]*)(?:\s+(.*))?$/is;
const CONSTANTS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ['nil', null],
  ['null', null],
  ['none', null],
  ['true', true],
  ['false', false],
]);

export const callLog: HistoryFormat = {
  title: 'a log of calls and returns',
  about: 'one event on each line, as words: process, call or return, function and value',
  extensions: [],
  realtime: true,

  detect(head) {
    return typeNamed(EVENT.exec(head.trimStart().split('\n', 1)[0]!.trim())?.[2]) === 'invoke';
  },

  read(window, sink) {
    window.eachTrimmedLine((line) => {
      if (isComment(line)) return sink.skipComment();
      const [, process, type, f, rest] = EVENT.exec(line) ?? [];
      if (process === undefined)
        throw new LineError(`not an event (process, call or return, function and value): ${excerpt(line)}`);
      const isCall = typeNamed(type) === 'invoke';
      const values = rest?.split(/\s+/).map(valueOfWord) ?? [];
      // A further word may be a key or a time, and nothing says which.
      const valuesMax = functionOf(f) === 'cas' ? 2 : isCall && isRead(functionOf(f)) ? 0 : 1;
      if (values.length > valuesMax || /["'[({]/.test(rest ?? ''))
        throw new LineError(
          `the meaning of the values is not known; write CSV with a header: ${excerpt(line)}`,
        );
      const value = values.length > 1 ? values : values[0];
      sink.add({ type, process, f, ...(value === undefined ? {} : isCall ? { value } : { output: value }) });
    });
    if (window.isUnended) sink.note(UNENDED);
  },
};

function valueOfWord(word: string): unknown {
  if (/^(?:0|-?[1-9]\d*)$/.test(word)) return wholeNumber(word);
  return CONSTANTS.has(word.toLowerCase()) ? CONSTANTS.get(word.toLowerCase()) : word;
}
