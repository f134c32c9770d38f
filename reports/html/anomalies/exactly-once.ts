/** Lost, duplicated and unexpected effects: every attempt of the request, and its entries in the ledger. */
import type { Anomaly, History } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { countText, plural, valueText } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { opReference, opsOnKey, responseOf } from '../operations.ts';
import { cell, type Picture, table } from '../picture.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  'lost-effect': 'Lost effect of an acknowledged request',
  'duplicated-effect': 'Duplicate effect of one request',
  'aborted-effect': 'A failed request took effect',
  'unexpected-effect': 'Unexpected effect: it had not been requested',
  'stale-effect': 'Stale effect: accepted from a former lock holder',
};
const OUTCOMES = { ok: 'acknowledged', fail: 'failed', info: 'indeterminate' } as const;
const NEAR = 2;
const ROWS_MAX = 8;

const view: AnomalyView = {
  checkers: ['exactly-once'],
  explain({ anomaly, history }) {
    const headline = HEADLINES[anomaly.type] ?? typeHeadline(anomaly.type);
    const { id } = (anomaly.detail ?? {}) as { id?: unknown };
    const reads = anomaly.ops.filter(
      (op) => history.fAt(op) !== 'submit' && Array.isArray(responseOf(history, op)),
    );
    const summaries = new Map(reads.map((op) => [op, summaryOf(history, op, id)]));
    if (id === undefined) return { headline, pictures: [], summaries };
    const pictures = [attempts(anomaly, history, id), ...reads.map((op) => ledger(history, op, id))];
    return { headline, pictures, summaries };
  },
};
export default view;

/** An entry is an id, `[id, count]` or `{ id, count }`. */
function effectsIn(entry: unknown, wanted: unknown): number {
  if (typeof entry !== 'object' || entry === null) return Number(entry === wanted);
  const { id, count = 1 } = Array.isArray(entry)
    ? { id: entry[0], count: entry[1] }
    : (entry as Record<string, unknown>);
  return id === wanted ? Number(count) : 0;
}

function effectCount(entries: readonly unknown[], id: unknown): number {
  return entries.reduce((sum: number, entry) => sum + effectsIn(entry, id), 0);
}

function summaryOf(history: History, op: number, id: unknown): string {
  const entries = responseOf(history, op) as unknown[];
  const size = `${history.fAt(op)} → a ledger of length ${countText(entries.length)}`;
  return id === undefined
    ? size
    : `${size}, with ${plural(effectCount(entries, id), 'effect')} of ${valueText(id)}`;
}

/** The argument is an id, or an object with one. */
function submittedId(value: unknown): unknown {
  return typeof value === 'object' && value !== null && 'id' in value ? value.id : value;
}

/** Every attempt of the request; a client retries when it gets no response. */
function attempts({ key }: Anomaly, history: History, id: unknown): Picture {
  const ops = opsOnKey(history, key).filter(
    (op) => history.fAt(op) === 'submit' && submittedId(history.valueAt(op)) === id,
  );
  const rows = ops
    .slice(0, ROWS_MAX)
    .map((op) => [cell(opReference(history, op)), cell(OUTCOMES[history.outcomeOf(op)])]);
  return table({
    title: `Submissions of ${valueText(id)}`,
    columns: ['submission', 'outcome'],
    rows: rows.length > 0 ? rows : [[cell('none', 'wrong'), cell('')]],
    ...(ops.length > ROWS_MAX && { note: `And ${ops.length - ROWS_MAX} more.` }),
  });
}

/** The neighbours of each entry with the id, if it has any. */
function ledger(history: History, op: number, id: unknown): Picture {
  const entries = responseOf(history, op) as unknown[];
  const textOf = (some: readonly unknown[]) => some.map((entry) => valueText(entry)).join(' ');
  const positions = entries.flatMap((entry, i) => (effectsIn(entry, id) > 0 ? [i] : []));
  const rows = positions
    .slice(0, ROWS_MAX)
    .map((i) => [
      cell(countText(i)),
      cell(valueText(entries[i]), 'wrong'),
      cell(textOf(entries.slice(Math.max(0, i - NEAR), i + NEAR + 1)), 'faint'),
    ]);
  const missing = [cell(''), cell(`${valueText(id)} is missing`, 'wrong'), cell('')];
  return table({
    title: `The ledger returned by ${opReference(history, op)}`,
    columns: ['index', 'entry', 'neighbours'],
    rows: rows.length > 0 ? rows : [missing],
  });
}
