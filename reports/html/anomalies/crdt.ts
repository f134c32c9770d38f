/** CRDT anomalies: the reads of the replicas side by side, beside the updates that they may reflect. */
import type { Anomaly, History } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { opText, plural, valueText } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { isSame, occurrences, opReference, opReferences, opsOnKey, responseOf } from '../operations.ts';
import { cell, type Picture, table } from '../picture.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  'unwritten-value': 'Garbage read: a value that no update had written',
  'lost-update': 'Lost update on a replica',
  resurrected: 'Resurrected value',
  'counter-out-of-bounds': 'Counter out of bounds',
  'impossible-count': 'Impossible counter value',
  'non-monotonic-read': 'Non-monotonic read',
  divergent: 'Replicas did not converge',
  'strong-convergence': 'Strong convergence violated: same updates, different values',
};
const COUNTER_UPDATES = ['increment', 'decrement'];
const UPDATES = [...COUNTER_UPDATES, 'add', 'remove', 'write'];
const VALUES_MAX = 8;
const READS_MAX = 4;

interface Read {
  readonly op: number;
  readonly replica: string | undefined;
  readonly value: unknown;
}

interface Replicated {
  readonly anomaly: Anomaly;
  readonly history: History;
  /** Every update of the object, whatever its outcome. */
  readonly updates: readonly number[];
  /** The reads of the witness. */
  readonly reads: readonly Read[];
}

const view: AnomalyView = {
  checkers: ['crdt'],
  explain({ anomaly, history }) {
    const headline = HEADLINES[anomaly.type] ?? typeHeadline(anomaly.type);
    const updates = opsOnKey(history, anomaly.key).filter((op) => UPDATES.includes(history.fAt(op)));
    const reads = anomaly.ops.filter((op) => isRead(history, op)).map((op) => readOf(history, op));
    const object = { anomaly, history, updates, reads: reads.slice(-READS_MAX) };
    const isCounter = updates.some((op) => COUNTER_UPDATES.includes(history.fAt(op)));
    return {
      headline,
      pictures: reads.length === 0 ? [] : isCounter ? [counts(object)] : contents(object),
      related: latestRemove(object),
      summaries: new Map(anomaly.ops.map((op) => [op, summaryOf(history, op)])),
    };
  },
};
export default view;

/** No remove can justify a lost element, so none is in the witness. Yet one is usually what lost it. */
function latestRemove({ anomaly, history, updates, reads }: Replicated): Map<number, string> {
  const { element } = (anomaly.detail ?? {}) as { element?: unknown };
  const read = reads.at(-1);
  if (element === undefined || read === undefined) return new Map();
  const remove = updates.findLast(
    (op) =>
      op < history.pairOf(read.op) &&
      history.fAt(op) === 'remove' &&
      history.outcomeOf(op) !== 'fail' &&
      isSame(history.valueAt(op), element),
  );
  return new Map(remove === undefined ? [] : [[remove, `the latest remove of ${valueText(element)}`]]);
}

function isRead(history: History, op: number): boolean {
  return history.fAt(op) === 'read' && history.outcomeOf(op) === 'ok';
}

/** A response may be wrapped as `{ value, replica, seen }`. */
function readOf(history: History, op: number): Read {
  const response = responseOf(history, op);
  const fields = typeof response === 'object' && response !== null ? Object.keys(response) : [];
  const isWrapped =
    fields.some((name) => name === 'replica' || name === 'seen') &&
    fields.every((name) => ['value', 'replica', 'seen'].includes(name));
  if (!isWrapped) return { op, replica: undefined, value: response };
  const { value, replica } = response as { value?: unknown; replica?: unknown };
  return { op, replica: replica === undefined || replica === null ? undefined : String(replica), value };
}

/** `add 2 at replica n1`, `read at replica n2 → [1,2]` */
function summaryOf(history: History, op: number): string {
  if (history.outcomeOf(op) !== 'ok') return opText(history, op);
  const { replica, value } = readOf(history, op);
  const where = replica === undefined ? '' : ` at replica ${replica}`;
  const isLong = Array.isArray(value) && value.length > VALUES_MAX;
  if (isRead(history, op))
    return `read${where} → ${isLong ? plural(value.length, 'element') : valueText(value)}`;
  const argument = history.valueAt(op) ?? null;
  return `${history.fAt(op)}${argument === null ? '' : ` ${valueText(argument)}`}${where}`;
}

/** For sets and registers: the values that the witness updates, then those on which its reads differ. */
function contents({ anomaly, history, updates, reads }: Replicated): Picture[] {
  const has = ({ value }: Read, wanted: unknown) => isSame(value, wanted) || occurrences(value, wanted) > 0;
  const byText = new Map<string, unknown>();
  for (const op of updates)
    if (anomaly.ops.includes(op)) byText.set(valueText(history.valueAt(op)), history.valueAt(op));
  const { element, value: named = element } = (anomaly.detail ?? {}) as {
    element?: unknown;
    value?: unknown;
  };
  if (named !== undefined) byText.set(valueText(named), named);
  for (const value of reads.flatMap((read) => read.value ?? []))
    if (byText.size <= VALUES_MAX && !reads.every((read) => has(read, value)))
      byText.set(valueText(value), value);
  if (byText.size === 0) return [];
  const rows = [...byText.values()].slice(0, VALUES_MAX).map((value) => {
    const own = updates.filter((op) => isSame(history.valueAt(op), value));
    const inWitness = own.filter((op) => anomaly.ops.includes(op));
    const latest = own.filter((op) => op < history.pairOf(reads.at(-1)!.op)).reverse();
    const tone = named === undefined || isSame(value, named) ? 'wrong' : 'plain';
    return [
      cell(valueText(value)),
      cell(opReferences(history, [...new Set([...inWitness, ...latest, ...own])])),
      // The last read is the one that contradicts what came before.
      ...reads.map((read) =>
        cell(has(read, value) ? 'present' : 'absent', read === reads.at(-1) ? tone : 'plain'),
      ),
    ];
  });
  return [
    table({
      title: 'Values in each read',
      columns: ['value', 'updates', ...reads.map(({ op }) => opReference(history, op))],
      rows,
      ...(byText.size > VALUES_MAX && { note: `Only the first ${plural(VALUES_MAX, 'value')} are listed.` }),
    }),
  ];
}

/** A counter's value does not reveal its updates, so each read is compared with their sums. */
function counts({ history, updates, reads }: Replicated): Picture {
  const sum = (ops: readonly number[]) => ops.reduce((total, op) => total + amountOf(history, op), 0);
  const rows = reads.map(({ op: read, value }) => {
    const acknowledged = updates.filter((op) => history.outcomeOf(op) === 'ok' && history.pairOf(op) < read);
    const possible = updates.filter((op) => history.outcomeOf(op) !== 'fail' && op < history.pairOf(read));
    const signed = (sign: number) => sum(possible.filter((op) => Math.sign(amountOf(history, op)) === sign));
    return [
      cell(opReference(history, read)),
      cell(valueText(value), read === reads.at(-1)!.op ? 'wrong' : 'plain'),
      cell(sum(acknowledged)),
      cell(`${signed(-1)} to ${signed(1)}`),
    ];
  });
  return table({
    title: 'Counter values, and the updates before each read',
    columns: ['read', 'returned', 'sum of acknowledged updates', 'range of any subset of updates'],
    rows,
  });
}

function amountOf(history: History, op: number): number {
  const amount = Number(history.valueAt(op) ?? 1);
  return history.fAt(op) === 'decrement' ? -amount : amount;
}
