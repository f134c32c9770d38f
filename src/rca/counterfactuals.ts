/**
 * Further counterfactuals: delayed or unblocked messages, shifted faults, disks that lose nothing, correct
 * clocks. A change that leaves the trace hash as it is has no effect, and is not reported.
 */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { Plan, PlanOp } from '../core/plan.ts';
import type { Reproduction } from '../core/reproduction.ts';
import type { SentMessage } from '../core/sent-message.ts';
import { type Change, changed } from './change.ts';
import { isFault, nodesOf } from './planned-faults.ts';
import type { Trials } from './trials.ts';

export interface ChangeResult {
  readonly change: Change;
  readonly passes: boolean;
}

export interface CounterfactualInput {
  readonly reproduction: Reproduction;
  readonly pairs: readonly FaultPair[];
  readonly trials: Trials;
}

/** A run that was hard to shrink has too many messages to try; the last ones are used. */
const MESSAGES_MAX = 1000;
const BLOCKED_MAX = 200;
const FAULTS_MAX = 8;
/** How far a fault is shifted in both directions, in milliseconds. */
const MOVES_MS = [1, 3, 10, 30, 100, 300];

/** Drops each message between nodes once, the latest first. */
export function lostChanges(messages: readonly SentMessage[]): Change[] {
  return messages
    .slice(-MESSAGES_MAX)
    .toReversed()
    .map((message) => ({ kind: 'lost', message }));
}

/** The counterfactuals to try once the decisive messages are known. */
export function otherChanges(
  { reproduction, pairs }: Omit<CounterfactualInput, 'trials'>,
  messages: readonly SentMessage[],
  decisive: readonly SentMessage[],
): Change[] {
  const faults = reproduction.plan.ops.filter((op) => isFault(op, pairs)).slice(-FAULTS_MAX);
  const stopped = messages.filter(({ arrivesNs }) => arrivesNs === null).slice(-BLOCKED_MAX);
  const victims = new Map(faults.map((fault) => [JSON.stringify(nodesOf(fault)), nodesOf(fault)]));
  return [
    ...decisive.map((message): Change => ({ kind: 'late', message })),
    ...stopped.map((message): Change => ({ kind: 'delivered', message })),
    ...faults.flatMap((fault) => movesOf(fault, reproduction.plan)),
    ...faults.map((fault): Change => ({ kind: 'without', fault })),
    ...[...victims.values()].map((nodes): Change => ({ kind: 'durable', nodes })),
    { kind: 'true-clocks' },
  ];
}

/**
 * A fault that moved past its heal would be another fault, so it stays between the nemesis operations around
 * it.
 */
function movesOf(fault: PlanOp, { ops, endNs = 0 }: Plan): Change[] {
  const own = ops.filter(({ thread }) => thread === fault.thread);
  const index = own.indexOf(fault);
  const [fromNs, untilNs] = [own[index - 1]?.timeNs ?? 0, own[index + 1]?.timeNs ?? endNs];
  return MOVES_MS.flatMap((ms) => [-ms, ms])
    .filter((byMs) => fault.timeNs + byMs * 1e6 >= fromNs && fault.timeNs + byMs * 1e6 < untilNs)
    .map((byMs) => ({ kind: 'moved', fault, byMs }));
}

/** The result of each change that had an effect, as far as time allows. */
export async function tryChanges(
  { reproduction, pairs, trials }: CounterfactualInput,
  changes: readonly Change[],
): Promise<ChangeResult[]> {
  const runs = changes.map((change) => changed(reproduction, change, pairs));
  const [baseline, ...tried] = await trials.observe([reproduction, ...runs]);
  return tried.flatMap(({ fails, traceHash }, i) => {
    return traceHash === baseline!.traceHash ? [] : [{ change: changes[i]!, passes: !fails }];
  });
}
