/**
 * Jepsen's history.edn: a sequence of maps, or one vector or list of them, with any line breaks. Porcupine's
 * key-value histories are such maps too, with a `:key`.
 */

import { isRecord } from '../core/record.ts';
import { CutOffError, excerpt, LineError } from '../store/line-error.ts';
import type { OpFields } from '../store/op-parser.ts';
import type { TextWindow } from '../store/text-window.ts';
import { EdnOpReader } from './edn-op-reader.ts';
import { EdnReader, NOTHING } from './edn-reader.ts';
import { type HistoryFormat, lastLine, type RecordSink } from './format.ts';
import { addFirstRecord } from './wrapper.ts';

const CLOSING: Readonly<Record<string, string>> = { '[': ']', '(': ')' };
const DEFINITION = /^(?:\(def\s+[\w-]+\s+)?(?:\((?:[\w.]+\/)?history\s+)?(?=\[)/;
const DEFINITION_CHARS_MAX = 200;

export const edn: HistoryFormat = {
  title: "Jepsen's EDN",
  about: "Jepsen's EDN: maps one after another, or in one vector",
  extensions: ['.edn'],
  realtime: true,
  isInOrder: true,
  isJepsenOnly: true,

  detect(head) {
    return /^[[({#^]|^$/.test(withoutComments(head));
  },

  read(window, sink) {
    readEdnItems(window, sink);
  },
};

export const porcupineKv: HistoryFormat = {
  ...edn,
  title: "Porcupine's key-value text",
  about: "Porcupine's key-value histories: EDN maps with a :key, one a line",
  extensions: [],

  detect(head) {
    const [, firstMap] = /^\{([^{}\n]*)\}/.exec(withoutComments(head)) ?? [];
    return firstMap !== undefined && /:key\s/.test(firstMap);
  },
};

/** Strips leading whitespace and comments. */
function withoutComments(head: string): string {
  let text = head.replace(/^[\s,]+/, '');
  while (text.startsWith(';')) text = text.replace(/^[^\n]*/, '').replace(/^[\s,]+/, '');
  return text;
}

function readEdnItems(window: TextWindow, sink: RecordSink): void {
  const reader = new EdnReader(window);
  const openForms = reader.peek() === '(' ? skipDefinition(window) : 0;
  const closing = CLOSING[reader.peek()];
  if (closing !== undefined) reader.skip();
  const fast = new EdnOpReader(window);
  for (let isFirst = true; ; isFirst = false) {
    while (fast.readInto(sink)) isFirst = false;
    const sign = reader.peek();
    if (sign === '' && closing === undefined) return;
    if (sign === closing) break;
    if (sign === '') throw new LineError(`the text ends before the ${closing} of its list: it was cut off`);
    try {
      const record = recordOf(reader.next());
      if (isFirst) addFirstRecord(record, sink, () => reader.peek() === (closing ?? ''));
      else sink.add(record);
    } catch (thrown) {
      const cut =
        thrown instanceof CutOffError && !isFirst && closing === undefined ? lastLine(window) : undefined;
      if (cut === undefined) throw thrown;
      sink.skipCutLine(cut);
      return;
    }
  }
  reader.skip();
  for (let i = 0; i < openForms && reader.peek() === ')'; i++) reader.skip();
  const more = reader.next();
  if (more !== NOTHING) throw new LineError(`there is more after the end of the list: ${valueExcerpt(more)}`);
}

/** Skips Clojure code such as `(def h (h/history` before a vector. Returns the number of forms left open. */
function skipDefinition(window: TextWindow): number {
  while (window.text.length - window.at < DEFINITION_CHARS_MAX && window.more());
  const [code = ''] = DEFINITION.exec(window.text.slice(window.at, window.at + DEFINITION_CHARS_MAX)) ?? [];
  window.at += code.length;
  return code.split('(').length - 1;
}

function recordOf(value: unknown): OpFields {
  if (isRecord(value)) return value;
  throw new LineError(
    `not an operation but ${valueExcerpt(value)}; a history is a list of maps, or maps in a row`,
  );
}

function valueExcerpt(value: unknown): string {
  return excerpt(JSON.stringify(value));
}
