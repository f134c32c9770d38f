/** The recorded events of a replay. */
import type { LogLine } from '../core/cluster.ts';
import type { FaultRecord } from '../core/faults/faults.ts';
import type { History } from '../core/history/history.ts';
import type { NodeEvent } from '../core/node-event.ts';
import type { SentMessage } from '../core/sent-message.ts';
import type { Verdict } from '../core/verdict/verdict.ts';

export interface RecordedReplay {
  readonly history: History;
  readonly lines: readonly LogLine[];
  readonly messages: readonly SentMessage[];
  readonly events: readonly NodeEvent[];
  readonly faults: readonly FaultRecord[];
  /** History indices of the witness; empty if the run passes. */
  readonly witness: readonly number[];
  readonly valid: Verdict;
}

/** The first time at which two runs differ; null if they never do. */
export function divergenceNs(one: RecordedReplay, other: RecordedReplay): number | null {
  const times = [
    firstDifferenceNs(eventsOf(one), eventsOf(other)),
    firstDifferenceNs(linesOf(one), linesOf(other)),
    firstDifferenceNs(messagesOf(one), messagesOf(other)),
  ];
  const earliest = Math.min(...times);
  return earliest === Number.POSITIVE_INFINITY ? null : earliest;
}

interface Observed {
  readonly timeNs: number;
  readonly text: string;
}

function firstDifferenceNs(one: readonly Observed[], other: readonly Observed[]): number {
  for (let i = 0; i < Math.max(one.length, other.length); i++) {
    const [a, b] = [one[i], other[i]];
    if (a?.timeNs === b?.timeNs && a?.text === b?.text) continue;
    return Math.min(a?.timeNs ?? Number.POSITIVE_INFINITY, b?.timeNs ?? Number.POSITIVE_INFINITY);
  }
  return Number.POSITIVE_INFINITY;
}

function eventsOf({ history }: RecordedReplay): Observed[] {
  return Array.from({ length: history.length }, (_, i) => {
    const what = [history.typeAt(i), history.processAt(i), history.fAt(i), history.keyAt(i)];
    return { timeNs: history.timeNsAt(i), text: JSON.stringify([...what, history.valueAt(i)]) };
  });
}

function linesOf({ lines }: RecordedReplay): Observed[] {
  return lines.map(({ node, timeNs, text }) => ({ timeNs, text: `${node} ${text}` }));
}

function messagesOf({ messages }: RecordedReplay): Observed[] {
  return messages.map(({ from, to, sentNs, arrivesNs, message }) => {
    return { timeNs: sentNs, text: JSON.stringify([from, to, arrivesNs, message], withBigints) };
  });
}

/** JSON has no bigint. */
function withBigints(_: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}
