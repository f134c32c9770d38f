/**
 * Sibling anomalies. Concurrent values coexist until a client that has read them writes again. Each relevant
 * value is shown with its writer, what replaced it, and whether the read returned it.
 */
import type { Anomaly, History, ProcessId } from '../../../src/index.ts';
import { TYPE } from '../../../src/index.ts';
import { endedText, positionsOf, responseOf } from '../element-tables.ts';
import type { AnomalyView } from '../explained.ts';
import { plural, valueText } from '../format.ts';
import { cell, type Picture, table } from '../picture.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  'unwritten-value': 'Garbage read: a value that was never written',
  duplicated: 'Duplicate sibling',
  'false-sibling': 'False sibling: a value beside its successor',
  'lost-update': 'Lost write: it was never superseded',
  resurrected: 'Resurrected value',
};
const ROWS_MAX = 8;
const LATER_MAX = 3;

interface Change {
  readonly op: number;
  /** Undefined: a removal. */
  readonly value: unknown;
  readonly over: readonly unknown[];
  /** False if its outcome is indeterminate. */
  readonly isCertain: boolean;
}

const view: AnomalyView = {
  checkers: ['siblings'],
  explain({ anomaly, history }) {
    const headline = HEADLINES[anomaly.type] ?? 'Concurrent writes handled incorrectly';
    const { read } = (anomaly.detail ?? {}) as { read?: number };
    const changes = changesOf(history, anomaly.key);
    const named = changes.filter(({ op }) => anomaly.ops.includes(op));
    const described = new Map(named.map((change) => [change.op, describeChange(change)]));
    if (read === undefined) return { headline, pictures: [], told: described };
    const before = changes.filter(({ op }) => op < history.pairOf(read) && history.outcomeOf(op) !== 'fail');
    return { headline, pictures: [versions(anomaly, history, read, before)], told: described };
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
  { ops, type }: Anomaly,
  history: History,
  read: number,
  changes: readonly Change[],
): Picture {
  const shown = responseOf(history, read);
  const isThere = (value: unknown) => positionsOf(shown, value).length > 0;
  const writes = changes.filter(({ value }) => value !== undefined);
  const named = writes.filter(({ op }) => ops.includes(op));
  const others = writes.filter((write) => !named.includes(write) && isThere(write.value));
  const rows = [...named, ...others].slice(0, ROWS_MAX).map(({ op, value }) => {
    const later = changes.filter((other) => positionsOf(other.over, value).length > 0);
    const isReplaced = later.some(({ isCertain }) => isCertain);
    const isLost = !isThere(value) && type === 'lost-update' && !isReplaced;
    const isBack = isThere(value) && isReplaced;
    return [
      cell(valueText(value)),
      cell(`process ${history.processAt(op)} at ${endedText(history, op)}`),
      cell(laterText(history, later)),
      cell(isThere(value) ? '✓ present' : '✗ absent', isLost || isBack ? 'wrong' : 'plain'),
    ];
  });
  return table({
    title: `What the read at ${endedText(history, read)} shows`,
    columns: ['value', 'written by', 'replaced by', 'in the read'],
    rows,
  });
}

function laterText(history: History, later: readonly Change[]): string {
  const texts = later.slice(0, LATER_MAX).map(({ op, value, isCertain }) => {
    return `${isCertain ? '' : 'possibly '}${value === undefined ? 'a removal' : valueText(value)} at ${endedText(history, op)}`;
  });
  if (later.length > LATER_MAX) texts.push(`${later.length - LATER_MAX} more`);
  return texts.join(', ') || 'nobody';
}

/** Writes and removals of the key. One that does not name what it replaces, replaces what it read. */
function changesOf(history: History, key: Anomaly['key']): Change[] {
  const code = key === undefined ? -1 : history.keys.indexOf(key);
  const columns = history.columns();
  const read = new Map<ProcessId, unknown>();
  const changes: Change[] = [];
  for (let op = 0; op < history.length; op++) {
    if (columns.key[op] !== code || columns.type[op] !== TYPE.invoke || !history.isClient(op)) continue;
    const [process, isCertain] = [history.processAt(op), history.outcomeOf(op) === 'ok'];
    if (history.fAt(op) !== 'read') {
      const { value, over = read.get(process) ?? [] } = (history.valueAt(op) ?? {}) as Partial<Change>;
      changes.push({ op, value, over: over as readonly unknown[], isCertain });
    } else if (isCertain) read.set(process, responseOf(history, op));
  }
  return changes;
}
