/**
 * Lost, duplicated and reordered log messages: the offsets around them, as each operation of the witness sent
 * or polled them. Operations span several keys, so everything is restricted to the key of the anomaly.
 */
import type { Anomaly, History } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { clip, plural, valueText } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { isSame, opReference, opsOnKey, responseOf } from '../operations.ts';
import { type Cell, cell, type Picture, table } from '../picture.ts';
import cycleView from './cycle.ts';

const HEADLINES: readonly (readonly [RegExp, string])[] = [
  [/^(lost-write|unseen)$/, 'Lost message: committed but never delivered'],
  [/poll-skip$/, 'A consumer skipped a message'],
  [/nonmonotonic-poll$/, 'Non-monotonic poll: the position of a consumer did not advance'],
  [/nonmonotonic-send$/, 'Non-monotonic send: the offsets of a producer did not increase'],
  [/send-skip$/, 'Messages of one operation are not contiguous'],
  [/^duplicate$/, 'Duplicate message in the log'],
  [/^inconsistent-offsets$/, 'Inconsistent offsets: two messages at one offset'],
  [/^G1a$/, 'G1a: a message whose send failed was delivered'],
  [/^precommitted-read$/, 'A transaction polled its own uncommitted message'],
  [/^unwritten-message$/, 'Garbage read: a message that had not been sent'],
];
/** In these types, no poll may return the message. In the others, no single send or poll of it is wrong. */
const UNDELIVERABLE = ['G1a', 'unwritten-message'];
/** Offsets shown around those of the anomaly. */
const NEAR = 1;
const ROWS_MAX = 14;
const COLUMNS_MAX = 5;
/** A longer poll is summarized by its range of offsets. */
const POLLED_MAX = 3;
const SUMMARY_CHARS_MAX = 200;

interface Message {
  readonly isSent: boolean;
  /** Null if unknown, as for a send that timed out. */
  readonly offset: number | null;
  readonly value: unknown;
}

interface Activity {
  readonly op: number;
  readonly messages: readonly Message[];
}

const view: AnomalyView = {
  checkers: ['log'],
  explain({ anomaly, check, history }) {
    // A cycle spans several keys.
    if (anomaly.edges !== undefined)
      return cycleView.explain({ anomaly: withSummaries(anomaly, history), history, check });
    const headline =
      HEADLINES.find(([pattern]) => pattern.test(anomaly.type))?.[1] ?? typeHeadline(anomaly.type);
    const activityOf = (op: number) => ({ op, messages: messagesOf(history, op, anomaly.key) });
    const named = anomaly.ops.map(activityOf);
    const hasMessages = ({ op, messages }: Activity) =>
      messages.length > 0 || listsIn(responseOf(history, op)).some(([f]) => f === 'poll');
    const summaries = new Map(
      named
        .filter(hasMessages)
        .map(({ op, messages }) => [op, summaryOf(history.fAt(op), messages, anomaly.key)]),
    );
    // The proof may not need the send, but a reader wants to see it, especially if it timed out.
    const wanted = valuesOf(anomaly);
    const senders = opsOnKey(history, history.keyAt(anomaly.ops[0]!))
      .filter((op) => history.fAt(op) !== 'poll' && !anomaly.ops.includes(op))
      .filter((op) => sendsOf(history.valueAt(op), anomaly.key).some(({ value }) => isAmong(wanted, value)));
    const activities = [...named, ...senders.map(activityOf)].filter(({ messages }) => messages.length > 0);
    const columns = activities.slice(0, COLUMNS_MAX).sort((a, b) => a.op - b.op);
    return { headline, pictures: logAround(anomaly, history, columns), summaries };
  },
};
export default view;

/** The box of an operation shows only the keys by which the cycle enters and leaves it. */
function withSummaries(anomaly: Anomaly, history: History): Anomaly {
  const { edges = [] } = anomaly;
  const transactions = edges.map(({ from: op }) => {
    const keys = new Set(edges.flatMap(({ from, to, key }) => (from === op || to === op ? (key ?? []) : [])));
    const texts = [...keys].map((key) => summaryOf(history.fAt(op), messagesOf(history, op, key), key));
    return { name: `op ${op}`, op, value: texts.join('; ') || history.fAt(op) };
  });
  return { ...anomaly, detail: { ...Object(anomaly.detail), transactions } };
}

/** The messages that the anomaly is about. */
function valuesOf({ detail }: Anomaly): unknown[] {
  const {
    value,
    values = [],
    leftOut,
  } = (detail ?? {}) as { value?: unknown; values?: unknown[]; leftOut?: unknown };
  return [value, ...values, leftOut].filter((each) => each !== undefined);
}

function isAmong(values: readonly unknown[], value: unknown): boolean {
  return values.some((each) => isSame(each, value));
}

function logAround(anomaly: Anomaly, history: History, activities: readonly Activity[]): Picture[] {
  const wanted = valuesOf(anomaly);
  const all = activities.flatMap(({ messages }) => messages);
  const marked = all.filter(({ value }) => isAmong(wanted, value));
  if (marked.length === 0) return [];
  const offsets = [...new Set(all.flatMap(({ offset }) => offset ?? []))].sort((a, b) => a - b);
  const isMarked = (offset: number | null) => marked.some((message) => message.offset === offset);
  const near = offsets.filter((_, i) => offsets.slice(Math.max(0, i - NEAR), i + NEAR + 1).some(isMarked));
  const unknown = isMarked(null) ? [null] : [];
  const rows = [...near.slice(0, ROWS_MAX), ...unknown].map((offset) => [
    cell(offset ?? 'unknown'),
    ...activities.map(({ messages }) => cellOf(messages, offset, anomaly)),
  ]);
  return [
    table({
      title: `The log of key ${valueText(anomaly.key)}, as each operation saw it`,
      columns: ['offset', ...activities.map(({ op }) => opReference(history, op))],
      rows,
    }),
  ];
}

function cellOf(messages: readonly Message[], offset: number | null, anomaly: Anomaly): Cell {
  const wanted = valuesOf(anomaly);
  const here = messages.filter(
    (each) => each.offset === offset && (offset !== null || isAmong(wanted, each.value)),
  );
  const text = here
    .map(({ isSent, value }) => `${isSent ? 'sent' : 'polled'} ${valueText(value)}`)
    .join(', ');
  const subjects = here.filter(({ value }) => isAmong(wanted, value));
  if (UNDELIVERABLE.includes(anomaly.type) && subjects.some(({ isSent }) => !isSent))
    return cell(text, 'wrong');
  if (here.length > 0) return cell(text, subjects.length > 0 ? 'disputed' : 'plain');
  const polled = messages.flatMap((each) => (each.isSent ? [] : (each.offset ?? [])));
  const isGap =
    offset !== null && polled.some((each) => each < offset) && polled.some((each) => each > offset);
  return isGap ? cell('skipped', 'wrong') : cell('');
}

/** `poll, key 3: polled 12 messages at offsets 40 to 51` */
function summaryOf(f: string, messages: readonly Message[], key: Anomaly['key']): string {
  const one = ({ isSent, value, offset }: Message) =>
    `${isSent ? 'sent' : 'polled'} ${valueText(value)}${offset === null ? '' : ` at offset ${offset}`}`;
  const polled = messages.filter(({ isSent }) => !isSent);
  const offsets = polled.flatMap(({ offset }) => offset ?? []).sort((a, b) => a - b);
  const range = offsets.length === 0 ? '' : ` at offsets ${offsets[0]} to ${offsets.at(-1)}`;
  const parts =
    polled.length <= POLLED_MAX
      ? messages.map(one)
      : [
          ...messages.filter(({ isSent }) => isSent).map(one),
          `polled ${plural(polled.length, 'message')}${range}`,
        ];
  return clip(`${f}, key ${key}: ${parts.join(', ') || 'no messages'}`, SUMMARY_CHARS_MAX);
}

/** What an operation sent and polled on a key. Only its sends are known if it did not succeed. */
function messagesOf(history: History, op: number, key: Anomaly['key']): Message[] {
  if (history.outcomeOf(op) !== 'ok') return sendsOf(history.valueAt(op), key);
  return listsIn(responseOf(history, op)).flatMap((micro) => {
    if (micro[0] !== 'poll') return sendsOf([micro], key);
    const pairs = (micro[1] as Readonly<Record<string, unknown>> | null | undefined)?.[String(key)];
    return listsIn(pairs).map(([offset, value]) => ({
      isSent: false,
      offset: offset as number | null,
      value,
    }));
  });
}

function sendsOf(micros: unknown, key: Anomaly['key']): Message[] {
  const sends = listsIn(micros).filter(([f, to]) => f === 'send' && String(to) === String(key));
  return sends.map(([, , sent]) => {
    const [offset, value] = Array.isArray(sent) ? sent : [null, sent];
    return { isSent: true, offset, value };
  });
}

function listsIn(value: unknown): unknown[][] {
  return Array.isArray(value) ? value.filter(Array.isArray) : [];
}
