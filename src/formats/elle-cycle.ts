/**
 * Elle's explanation of a cycle, as bug reports quote it: `T1 = {…}` for each completion, and then prose. It
 * is an excerpt of a history, so the reader fills the gaps in the way that constrains the order least.
 */

import { isRecord } from '../core/record.ts';
import { LineError } from '../store/line-error.ts';
import type { OpFields } from '../store/op-parser.ts';
import { TextWindow } from '../store/text-window.ts';
import { EdnReader } from './edn-reader.ts';
import { type HistoryFormat, STANDARD_EVENT } from './format.ts';
import { argumentOf } from './vocabulary.ts';

const FIRST_DEFINITION = /(?:^|Let:\\n)[ \t]*T\d+ = (?:#[\w.]+ ?)?\{/m;
const DEFINITION_OR_INVOCATION = /\b(T\d+) = (?=[{#])|invocation\s+of\s+(T\d+),\s+at\s+index\s+(\d+)/g;

interface Quoted {
  readonly op: OpFields;
  /** The position in the text. */
  readonly offset: number;
  /** The index of the invocation, if the prose states it. */
  invokedAt?: number;
}

interface PlacedEvent {
  readonly position: number;
  readonly offset: number;
  readonly fields: OpFields;
}

export const elleCycle: HistoryFormat = {
  title: "Elle's explanation of a cycle",
  about: "Elle's explanation of a cycle: T1 = {…}, T2 = {…}",
  extensions: [],
  realtime: true,
  example: STANDARD_EVENT,
  isExcerpt: true,

  detect: (head) => FIRST_DEFINITION.test(head),

  read(window, sink) {
    while (window.more());
    const quoted = quotedIn(window);
    if (quoted.length === 0 && window.text.trim() !== '')
      throw new LineError('no line defines an operation, as T1 = {…} does');
    let lastProcess = quoted.reduce((max, { op }) => Math.max(max, Number(op.process) || 0), 0);
    const freshProcess = () => ++lastProcess;
    const missing = missingWrites(quoted);
    for (const micro of missing)
      sink.addStandard({ type: 'invoke', process: freshProcess(), f: 'txn', value: [micro] });
    for (const { offset, fields } of eventsOf(quoted, freshProcess)) {
      window.mark = offset;
      sink.addStandard(fields);
    }
    sink.note(
      'each operation is taken to begin as early as possible, unless the text has the index of its invocation',
    );
    if (missing.length > 0)
      sink.note(`writes that were read but are not quoted are added as indeterminate: ${missing.length}`);
  },
};

/** Several cycles may quote the same operation, and each numbers its operations from T1. */
function quotedIn(window: TextWindow): Quoted[] {
  const text = window.text.includes('Let:\\n') ? unescaped(window.text) : window.text;
  const byContent = new Map<string, Quoted>();
  const byName = new Map<string, Quoted>();
  for (const match of text.matchAll(DEFINITION_OR_INVOCATION)) {
    const [whole, name, invokedName, index] = match;
    if (name === undefined) {
      const invoked = byName.get(invokedName!);
      if (invoked !== undefined) invoked.invokedAt = Number(index);
      continue;
    }
    window.mark = match.index;
    const op = new EdnReader(new TextWindow([text.slice(match.index + whole.length)])).next();
    if (!isRecord(op)) throw new LineError(`${name} is not an operation`);
    const content = JSON.stringify(op);
    if (!byContent.has(content)) byContent.set(content, { op, offset: match.index });
    byName.set(name, byContent.get(content)!);
  }
  return [...byContent.values()];
}

/** Jepsen's results hold the explanation in a string. The length is preserved, and so are line numbers. */
function unescaped(text: string): string {
  return text.replace(/\\"([^"\\]*)\\"/g, ' "$1" ').replaceAll('\\n', '  ');
}

/** Without indices, the order within a process is unknown, so each operation gets its own process. */
function eventsOf(quoted: readonly Quoted[], freshProcess: () => number): PlacedEvent[] {
  const hasIndices = quoted.every(({ op }) => typeof op.index === 'number' && op.index >= 0);
  const endOf = ({ op }: Quoted) => (hasIndices ? (op.index as number) : 0);
  const idleFrom = new Map<unknown, number>();
  const events: PlacedEvent[] = [];
  for (const each of quoted.toSorted((a, b) => endOf(a) - endOf(b))) {
    const { op, offset, invokedAt } = each;
    const { type = 'ok', f, value } = op;
    const process = (hasIndices ? op.process : undefined) ?? freshProcess();
    const start = (hasIndices ? invokedAt : undefined) ?? idleFrom.get(process) ?? -1;
    idleFrom.set(process, endOf(each));
    events.push(
      { position: start, offset, fields: { type: 'invoke', process, f, value: argumentOf(f, value) } },
      { position: endOf(each), offset, fields: { type, process, f, value } },
    );
  }
  return events.sort((a, b) => a.position - b.position);
}

/** The micro-operations that must have happened outside the excerpt, because its transactions read them. */
function missingWrites(quoted: readonly Quoted[]): unknown[][] {
  const micros = quoted.flatMap(({ op }) => (Array.isArray(op.value) ? op.value.filter(Array.isArray) : []));
  const missing = new Map<string, unknown[]>();
  for (const [f, key, value = null] of micros) {
    if (f !== 'r' || value === null) continue;
    const writes = Array.isArray(value) ? value.map((each) => ['append', key, each]) : [['w', key, value]];
    for (const write of writes) missing.set(JSON.stringify(write), write);
  }
  for (const micro of micros) missing.delete(JSON.stringify(micro));
  return [...missing.values()];
}
