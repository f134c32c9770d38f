/**
 * Lost, duplicated and reordered log messages: the surrounding offsets, as each operation of the witness sent
 * or polled them.
 */
import type { Anomaly, History } from '../../../src/index.ts';
import { responseOf } from '../element-tables.ts';
import type { AnomalyView } from '../explained.ts';
import { valueText } from '../format.ts';
import { cell, type Picture, table } from '../picture.ts';

const HEADLINES: readonly (readonly [RegExp, string])[] = [
  [/lost-write|unseen/, 'Lost message: acknowledged but never delivered'],
  [/skip/, 'A consumer skipped a message'],
  [/nonmonotonic|order/, 'Messages out of order'],
  [/duplicate/, 'Duplicate message in the log'],
  [/inconsistent/, 'Inconsistent offsets: two messages at one offset'],
  [/G1a|aborted/, 'Aborted read: an uncommitted message was delivered'],
];
/** Offsets shown around those that matter. */
const NEAR = 2;
const ROWS_MAX = 14;

const view: AnomalyView = {
  checkers: ['log'],
  explain({ anomaly, history }) {
    const known = HEADLINES.find(([pattern]) => pattern.test(anomaly.type));
    const headline = known?.[1] ?? 'Log order violated';
    return { headline, pictures: logAround(anomaly, history) };
  },
};
export default view;

/** One operation's view of the log of a key, by offset. */
interface LogActivity {
  readonly title: string;
  readonly messages: ReadonlyMap<number, unknown>;
}

function logAround({ ops, key, detail }: Anomaly, history: History): Picture[] {
  const described = ops.map((op) => activityOf(history, op, key)).filter(({ messages }) => messages.size > 0);
  const wanted = new Set(JSON.stringify(Object.values(detail ?? {}).flat()).match(/[\w.-]+/g) ?? []);
  const offsets = [...new Set(described.flatMap(({ messages }) => [...messages.keys()]))].sort(
    (a, b) => a - b,
  );
  const matter = offsets.filter((offset) =>
    described.some(({ messages }) => messages.has(offset) && wanted.has(String(messages.get(offset)))),
  );
  const near = offsets.filter((offset) => matter.some((other) => Math.abs(other - offset) <= NEAR));
  if (near.length === 0) return [];
  const rows = near
    .slice(0, ROWS_MAX)
    .map((offset) => [cell(offset), ...described.map(({ messages }) => cellOf(messages, offset))]);
  return [
    table({
      title: `The log of key ${valueText(key)}, as each operation saw it`,
      columns: ['offset', ...described.map(({ title }) => title)],
      rows,
    }),
  ];
}

/** A gap inside a poll is the anomaly. */
function cellOf(messages: LogActivity['messages'], offset: number) {
  if (messages.has(offset)) return cell(valueText(messages.get(offset)));
  const known = [...messages.keys()];
  const isGap = offset > Math.min(...known) && offset < Math.max(...known);
  return isGap ? cell('✗ skipped', 'wrong') : cell('');
}

function activityOf(history: History, op: number, key: Anomaly['key']): LogActivity {
  const answer = responseOf(history, op);
  const messages = new Map<number, unknown>();
  for (const micro of Array.isArray(answer) ? answer : []) {
    const [f, first, sent] = Array.isArray(micro) ? micro : [];
    const pairs =
      f === 'send' && String(first) === String(key) ? [sent] : f === 'poll' ? polled(first, key) : [];
    for (const pair of pairs) if (Array.isArray(pair) && pair[0] !== null) messages.set(pair[0], pair[1]);
  }
  return { title: `${history.fAt(op)} of process ${history.processAt(op)}`, messages };
}

function polled(byKey: unknown, key: Anomaly['key']): readonly unknown[] {
  const list = (byKey as Readonly<Record<string, unknown>> | undefined)?.[String(key)];
  return Array.isArray(list) ? list : [];
}
