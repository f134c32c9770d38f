/**
 * Sibling anomalies. Concurrent values coexist until a client that has read them writes again. Each relevant
 * value is shown with its writer, what replaced it, and whether the read returned it.
 */
import type { Anomaly, History, ProcessId } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { plural, valueText } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import {
  isSame,
  occurrences,
  opReference,
  opReferences,
  opsOnKey,
  presenceText,
  responseOf,
} from '../operations.ts';
import { cell, type Picture, table } from '../picture.ts';
import { witnessScene } from '../swimlanes/scene.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  'unwritten-value': 'Garbage read: a value that had not been written',
  duplicated: 'Duplicate sibling',
  'false-sibling': 'False sibling: a value beside its successor',
  'lost-update': 'Lost write: it was never superseded',
  resurrected: 'Resurrected value',
};
const ROWS_MAX = 8;

interface Change {
  readonly op: number;
  /** Undefined: a removal. */
  readonly value: unknown;
  readonly over: readonly unknown[];
}

const view: AnomalyView = {
  checkers: ['siblings'],
  explain({ anomaly, history }) {
    const headline = HEADLINES[anomaly.type] ?? typeHeadline(anomaly.type);
    const { read, value } = (anomaly.detail ?? {}) as { read?: number; value?: unknown };
    const changes = changesOf(history, anomaly.key);
    const named = changes.filter(({ op }) => anomaly.ops.includes(op));
    const summaries = new Map(named.map((change) => [change.op, describeChange(change)]));
    if (read === undefined) return { headline, pictures: [], summaries };
    const before = changes.filter(({ op }) => op < history.pairOf(read) && history.outcomeOf(op) !== 'fail');
    const text = `read → ${presenceText(responseOf(history, read), value)}`;
    const scene =
      value === undefined ? undefined : witnessScene(anomaly.ops, [{ op: read, text, tone: 'wrong' }]);
    return { headline, scene, pictures: [versions(anomaly, history, read, before)], summaries };
  },
};
export default view;

/** `write 14`, `write 15 over 2 values`, `remove 3 values` */
function describeChange({ value, over }: Change): string {
  if (value === undefined) return `remove ${plural(over.length, 'value')}`;
  return `write ${valueText(value)}${over.length === 0 ? '' : ` over ${plural(over.length, 'value')}`}`;
}

/** `changes`: those that were invoked before the read completed, and did not fail. */
function versions(
  { ops, detail }: Anomaly,
  history: History,
  read: number,
  changes: readonly Change[],
): Picture {
  const returned = responseOf(history, read) as readonly unknown[];
  const { value: culprit } = detail as { value?: unknown };
  const named = changes.filter(({ op }) => ops.includes(op)).map(({ value }) => value);
  const values = [culprit, ...named, ...returned].filter(
    (value, i, all) => value !== undefined && all.findIndex((other) => isSame(other, value)) === i,
  );
  const referencesOf = (matches: (change: Change) => boolean) =>
    cell(
      opReferences(
        history,
        changes.filter(matches).map(({ op }) => op),
      ),
    );
  const rows = values.slice(0, ROWS_MAX).map((value) => {
    const times = occurrences(returned, value);
    const presence = times === 0 ? 'absent' : times === 1 ? 'present' : `present ${times} times`;
    return [
      cell(valueText(value)),
      referencesOf((change) => isSame(change.value, value)),
      referencesOf(({ over }) => occurrences(over, value) > 0),
      cell(presence, isSame(value, culprit) ? 'wrong' : 'plain'),
    ];
  });
  return table({
    title: `The values of ${opReference(history, read)}`,
    columns: ['value', 'written by', 'replaced by', 'in the read'],
    rows,
    note: 'Only changes that were invoked before the read completed, and did not fail, are listed.',
  });
}

/** Writes and removals of the key. One that does not name what it replaces, replaces what it read. */
function changesOf(history: History, key: Anomaly['key']): Change[] {
  const lastRead = new Map<ProcessId, unknown>();
  const changes: Change[] = [];
  for (const op of opsOnKey(history, key)) {
    const process = history.processAt(op);
    if (history.fAt(op) !== 'read') {
      const { value, over = lastRead.get(process) ?? [] } = (history.valueAt(op) ?? {}) as Partial<Change>;
      changes.push({ op, value, over: over as readonly unknown[] });
    } else if (history.outcomeOf(op) === 'ok') lastRead.set(process, responseOf(history, op));
  }
  return changes;
}
