/** Two reads of an append-only list, neither of which is a prefix of the other: where they diverge. */
import type { Anomaly, History } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { countText, plural, valueText } from '../format.ts';
import { isSame, opReference, responseOf } from '../operations.ts';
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
    const summaries = new Map(
      reads.map((read) => [
        read.op,
        `${history.fAt(read.op)}, key ${anomaly.key}: read ${plural(read.list.length, 'element')}`,
      ]),
    );
    return { headline, pictures: divergence(reads, history), summaries };
  },
};
export default view;

interface ListRead {
  readonly op: number;
  readonly list: readonly unknown[];
}

/** The longest list of the key that each transaction read. */
function readsOf({ ops, key }: Anomaly, history: History): ListRead[] {
  return ops.flatMap((op) => {
    const response = responseOf(history, op);
    const micros = Array.isArray(response) ? response.filter(Array.isArray) : [];
    const lists = micros.filter(([f, of, list]) => f === 'r' && of === key && Array.isArray(list));
    const [list] = lists.map((micro) => micro[2] as unknown[]).sort((a, b) => b.length - a.length);
    return list === undefined ? [] : [{ op, list }];
  });
}

function divergence(reads: readonly ListRead[], history: History): Picture[] {
  const [a, b] = reads;
  if (a === undefined || b === undefined) return [];
  const first = a.list.findIndex((element, i) => i < b.list.length && !isSame(element, b.list[i]));
  if (first < 0) return [];
  const from = Math.max(0, first - BEFORE);
  const until = Math.min(from + BEFORE + AFTER, Math.max(a.list.length, b.list.length));
  const positions = Array.from({ length: until - from }, (_, i) => from + i);
  const rows = positions.map((position) => [
    cell(countText(position + 1), 'faint'),
    ...[a, b].map(({ list }) => {
      const isPresent = position < list.length;
      return cell(
        isPresent ? valueText(list[position]) : 'list ends',
        position === first ? 'disputed' : 'plain',
      );
    }),
  ]);
  const columns = ['position', ...[a, b].map(({ op }) => opReference(history, op))];
  return [table({ title: 'Where the two lists diverge', columns, rows })];
}
