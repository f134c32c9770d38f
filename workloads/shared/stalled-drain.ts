/**
 * Finds a final drain of the `log` workload that cannot reach the end of the log. Take a partition whose
 * transaction never ends. A consumer polls the messages before it, times out at the next poll, and is
 * replaced by a consumer that starts from the beginning and does the same. Every second poll succeeds, so the
 * drain shows no outage by its responses, although it gets no further.
 */
import {
  type Anomaly,
  type History,
  isDeliberate,
  isUnsent,
  NS_PER_MS,
  NS_PER_S,
  responseKind,
  seconds,
} from '../../src/index.ts';

/** A correct log may withhold messages until a transaction times out, and defaults take up to two minutes. */
const STALL_S_MIN = 130;
const FAILURES_MIN = 3;
const WITNESS_OPS_MAX = 8;

/** The operations that have failed since the drain last received a new message. */
interface Stall {
  readonly invocations: readonly number[];
  readonly fromNs: number;
  readonly untilNs: number;
}

/** The first invocation of the drain, or the length of the history if it does not end with one. */
function drainIndex(history: History): number {
  let first = history.length;
  for (let i = history.length - 1; i >= 0; i--) {
    const f = history.fAt(i);
    if (!history.isClient(i) || (f !== 'assign' && f !== 'poll')) break;
    const isSeek = f === 'assign' && (history.valueAt(i) as { seek?: string } | null)?.seek === 'beginning';
    if (isSeek && history.typeAt(i) === 'invoke') first = i;
  }
  return first;
}

/** Identifies each message of a poll's result by its key, its offset and its value. */
export function polledMessages(value: unknown): string[] {
  const micros: readonly unknown[][] = Array.isArray(value) ? value.filter(Array.isArray) : [];
  const lists = micros.filter(([f]) => f === 'poll').flatMap(([, byKey]) => Object.entries(byKey ?? {}));
  return lists.flatMap(([key, list]) => [list].flat().map((each) => JSON.stringify([key, each])));
}

/** Undefined unless the history ends with a stall that is too long, and no consumer has reached the end. */
export function overdueStall(history: History, boundS: number): Stall | undefined {
  const first = drainIndex(history);
  const received = new Set<string>();
  let invocations: number[] = [];
  for (let i = first; i < history.length; i++) {
    const [type, error] = [history.typeAt(i), history.errorAt(i)];
    if (type === 'invoke' || history.pairOf(i) < first || isUnsent(error) || error === 'run-ended') continue;
    if (!isDeliberate(responseKind(type, error))) invocations.push(history.pairOf(i));
    if (type !== 'ok' || history.fAt(i) !== 'poll') continue;
    const [messages, countBefore] = [polledMessages(history.valueAt(i)), received.size];
    if (messages.length === 0) return undefined;
    for (const message of messages) received.add(message);
    if (received.size > countBefore) invocations = [];
  }
  if (invocations.length < FAILURES_MIN) return undefined;
  const fromNs = history.timeNsAt(history.pairOf(invocations[0]!));
  const untilNs = history.timeNsAt(invocations.at(-1)!);
  const isOverdue = untilNs - fromNs >= Math.max(STALL_S_MIN, boundS) * NS_PER_S;
  return isOverdue ? { invocations, fromNs, untilNs } : undefined;
}

/** The `findStall` of the checker `availability`. */
export function stalledDrainAnomaly(history: History, boundMs: number): Anomaly | undefined {
  const stall = overdueStall(history, boundMs / 1000);
  if (stall === undefined) return undefined;
  const { invocations, fromNs, untilNs } = stall;
  return {
    type: 'partly-unavailable',
    message:
      `the final polls got no new message for ${seconds(untilNs - fromNs)} from ${seconds(fromNs)} on, ` +
      `and ${invocations.length} attempts to reach the end of the log failed, with no fault active`,
    mismatch: {
      subject: `the final polls from ${seconds(fromNs)} on`,
      expected: { kind: 'text', text: 'a new message, or the end of the log' },
      observed: { kind: 'text', text: `neither for ${seconds(untilNs - fromNs)}` },
    },
    ops: invocations.slice(0, WITNESS_OPS_MAX),
    span: { fromNs, untilNs },
    detail: { sinceMs: fromNs / NS_PER_MS, untilMs: untilNs / NS_PER_MS, asked: invocations.length },
  };
}
