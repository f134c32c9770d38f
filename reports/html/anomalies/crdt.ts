/**
 * CRDT anomalies: the updates that each replica shows, side by side. A counter's value does not reveal its
 * updates, so their sum is shown instead.
 */
import type { Anomaly, History } from '../../../src/index.ts';
import { TYPE } from '../../../src/index.ts';
import { endedText, invokedText, positionsOf, responseOf } from '../element-tables.ts';
import type { AnomalyView } from '../explained.ts';
import { opText, plural, valueText } from '../format.ts';
import { type Cell, cell, type Picture, table } from '../picture.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  'unwritten-value': 'Garbage read: a value that was never written',
  'lost-update': 'Lost update on a replica',
  resurrected: 'Resurrected element',
  'counter-out-of-bounds': 'Counter out of bounds',
  'non-monotonic-read': 'Non-monotonic read',
  divergent: 'Replicas did not converge',
  'strong-convergence': 'Strong convergence violated: same updates, different values',
};
const UPDATES_MAX = 12;
const REPLICAS_MAX = 8;

interface Reading {
  readonly op: number;
  readonly replica: string;
  readonly value: unknown;
}

interface Update {
  readonly op: number;
  readonly value: unknown;
}

const view: AnomalyView = {
  checkers: ['crdt'],
  explain({ anomaly, history }) {
    const headline = HEADLINES[anomaly.type] ?? 'Replicas diverge';
    const { updates, readings } = storyOf(anomaly, history);
    if (readings.length === 0) return { headline, pictures: [] };
    const isNumber = readings.every(({ value }) => typeof value === 'number') && /counter/.test(anomaly.type);
    const draw = isNumber ? numbers : matrix;
    const described = new Map(anomaly.ops.map((op) => [op, describeOp(history, op)]));
    return { headline, pictures: [draw({ anomaly, history, updates, readings })], told: described };
  },
};
export default view;

/** All updates of the object, and each replica's last read or the reads that the anomaly names. */
function storyOf({ key, ops }: Anomaly, history: History) {
  const code = key === undefined ? -1 : history.keys.indexOf(key);
  const columns = history.columns();
  const updates: Update[] = [];
  const last = new Map<string, Reading>();
  for (let op = 0; op < history.length; op++) {
    if (columns.key[op] !== code || columns.type[op] !== TYPE.invoke || history.outcomeOf(op) === 'fail')
      continue;
    if (history.fAt(op) !== 'read') updates.push({ op, value: history.valueAt(op) });
    else if (history.outcomeOf(op) === 'ok') {
      const reading = readingOf(history, op);
      if (!ops.includes(last.get(reading.replica)?.op ?? -1)) last.set(reading.replica, reading);
    }
  }
  const readings = [...last.values()].sort((a, b) => (a.replica < b.replica ? -1 : 1));
  return { updates, readings: readings.slice(0, REPLICAS_MAX) };
}

function readingOf(history: History, op: number): Reading {
  const answer = responseOf(history, op);
  const described =
    typeof answer === 'object' && answer !== null && !Array.isArray(answer) && 'value' in answer;
  const { value, replica } = described
    ? (answer as { value: unknown; replica?: unknown })
    : { value: answer };
  const name = replica === undefined ? `process ${history.processAt(op)}` : String(replica);
  return { op, replica: name, value };
}

/** `add 2 at n1`, `read at n2 → [1,2]` */
function describeOp(history: History, op: number): string {
  const f = history.fAt(op);
  if (history.outcomeOf(op) !== 'ok') return opText(history, op);
  if (f === 'read') {
    const { replica, value } = readingOf(history, op);
    return `read at ${replica} → ${valueText(value)}`;
  }
  const { replica } = (responseOf(history, op) ?? {}) as { replica?: unknown };
  return `${f} ${valueText(history.valueAt(op))}${replica === undefined ? '' : ` at ${replica}`}`;
}

interface Story {
  readonly anomaly: Anomaly;
  readonly history: History;
  readonly updates: readonly Update[];
  readonly readings: readonly Reading[];
}

/** One row per update and one column per replica. Updates that all replicas show are omitted first. */
function matrix({ anomaly, history, updates, readings }: Story): Picture {
  const isObserved = ({ value }: Reading, update: Update) =>
    JSON.stringify(value) === JSON.stringify(update.value) || positionsOf(value, update.value).length > 0;
  const named = updates.filter(({ op }) => anomaly.ops.includes(op));
  const disputed = updates.filter(
    (update) => !named.includes(update) && new Set(readings.map((each) => isObserved(each, update))).size > 1,
  );
  const shown = [...named, ...disputed].slice(0, UPDATES_MAX);
  const rows = shown.map((update) => [
    cell(describeOp(history, update.op)),
    cell(endedText(history, update.op), 'faint'),
    ...readings.map((each): Cell => {
      if (isObserved(each, update)) return cell('✓ shows it', 'right');
      return cell('✗ does not', anomaly.ops.includes(each.op) ? 'wrong' : 'plain');
    }),
  ]);
  const left = updates.length - shown.length;
  return table({
    title: 'Which updates each replica shows',
    columns: [
      'update',
      'applied at',
      ...readings.map(({ op, replica }) => `${replica} at ${invokedText(history, op)}`),
    ],
    rows,
    ...(left === 0
      ? {}
      : {
          note: `On ${plural(left, 'more update')} of this key the replicas agree, or they are not listed.`,
        }),
  });
}

function numbers({ anomaly, history, updates, readings }: Story): Picture {
  const rows = readings.map(({ op, replica, value }) => {
    const before = updates.filter(
      (update) => history.outcomeOf(update.op) === 'ok' && history.pairOf(update.op) < op,
    );
    const sum = before.reduce((total, update) => total + amountOf(history, update), 0);
    const tone = anomaly.ops.includes(op) ? 'wrong' : 'plain';
    return [
      cell(replica),
      cell(invokedText(history, op)),
      cell(valueText(value), tone),
      cell(sum),
      cell(before.length, 'faint'),
    ];
  });
  return table({
    title: 'What each replica counts, and what was acknowledged before',
    columns: ['replica', 'read at', 'returned', 'sum of updates', 'updates'],
    rows,
  });
}

function amountOf(history: History, { op, value }: Update): number {
  const amount = typeof value === 'number' ? value : 1;
  return history.fAt(op) === 'decrement' ? -amount : amount;
}
