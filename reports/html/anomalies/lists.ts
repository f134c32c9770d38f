/** Two reads of an append-only list, neither of which is a prefix of the other: where they diverge. */
import type { Anomaly, History } from '../../../src/index.ts';
import { invokedText, responseOf } from '../element-tables.ts';
import type { AnomalyView } from '../explained.ts';
import { countText, valueText } from '../format.ts';
import { cell, type Picture, table } from '../picture.ts';

/** Positions that are shown before and after the first difference. */
const BEFORE = 2;
const AFTER = 4;

const view: AnomalyView = {
  checkers: [],
  types: ['incompatible-order'],
  explain({ anomaly, history }) {
    const reads = readsOf(anomaly, history);
    const headline = 'Incompatible order: two reads disagree on a list';
    const described = new Map(
      reads.map((read) => [read.op, `${read.name}: read ${countText(read.list.length)} elements`]),
    );
    return { headline, pictures: divergence(reads), told: described };
  },
};
export default view;

interface ListRead {
  readonly name: string;
  readonly op: number;
  readonly at: string;
  readonly list: readonly unknown[];
}

/** The longest list of the key that each transaction read. */
function readsOf({ ops, key }: Anomaly, history: History): ListRead[] {
  return ops.flatMap((op, i) => {
    const answer = responseOf(history, op);
    const micros = Array.isArray(answer) ? (answer as readonly unknown[][]) : [];
    const lists = micros.filter(([f, of, list]) => f === 'r' && of === key && Array.isArray(list));
    const [list] = lists.map((micro) => micro[2] as unknown[]).sort((a, b) => b.length - a.length);
    return list === undefined ? [] : [{ name: `T${i + 1}`, op, at: invokedText(history, op), list }];
  });
}

function divergence(reads: readonly ListRead[]): Picture[] {
  const [a, b] = reads;
  if (a === undefined || b === undefined) return [];
  const first = a.list.findIndex((element, i) => JSON.stringify(element) !== JSON.stringify(b.list[i]));
  if (first < 0) return [];
  const from = Math.max(0, first - BEFORE);
  const until = Math.min(from + BEFORE + AFTER, Math.max(a.list.length, b.list.length));
  const places = Array.from({ length: until - from }, (_, i) => from + i);
  const rows = places.map((place) => [
    cell(countText(place + 1), 'faint'),
    ...[a, b].map(({ list }) => {
      const isThere = place < list.length;
      return cell(isThere ? valueText(list[place]) : 'list ends', place === first ? 'wrong' : 'plain');
    }),
  ]);
  const columns = ['place', ...[a, b].map(({ name, at }) => `${name} at ${at}`)];
  return [table({ title: 'Where the two lists diverge', columns, rows })];
}
