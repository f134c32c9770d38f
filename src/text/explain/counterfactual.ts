/** Describes counterfactuals: what was changed, and whether the run then passes. */
import type { FaultKind } from '../../core/faults/fault-kind.ts';
import type { PlanOp } from '../../core/plan.ts';
import { messageText, type SentMessage } from '../../core/sent-message.ts';
import { type Change, LATE_MS } from '../../rca/change.ts';
import type { ChangeResult } from '../../rca/counterfactuals.ts';
import type { Explanation, Remedy } from '../../rca/explain.ts';
import { nodesOf } from '../../rca/planned-faults.ts';
import { moment } from '../format.ts';

/** The change as a clause: `cut-power on n1 comes 3 ms earlier`. */
export function changeText(change: Change): string {
  switch (change.kind) {
    case 'lost':
      return `${messageName(change.message)} is lost`;
    case 'late':
      return `${messageName(change.message)} arrives ${LATE_MS} ms later`;
    case 'delivered':
      return `${messageName(change.message)} is delivered despite the fault`;
    case 'moved':
      return `${faultName(change.fault)} comes ${Math.abs(change.byMs)} ms ${directionOf(change.byMs)}`;
    case 'without':
      return `there is no ${faultName(change.fault)}`;
    case 'durable':
      return `the unsynced writes of ${change.nodes.join(', ')} survive the crash`;
    case 'true-clocks':
      return 'all clocks are correct';
  }
}

/** `cut-power on n1 n2` */
export function faultName(fault: PlanOp): string {
  const on = nodesOf(fault).join(' ');
  return on === '' ? fault.f : `${fault.f} on ${on}`;
}

function messageName({ from, to, message }: SentMessage): string {
  return `the message ${from} → ${to} "${messageText(message)}"`;
}

function directionOf(byMs: number): string {
  return byMs < 0 ? 'earlier' : 'later';
}

/** The changes to this exact run, other than removing a fault or dropping a message. */
export function changeLines({ changeResults }: Explanation): string[] {
  return [
    ...changeResults
      .filter(isIneffective)
      .map(({ change }) => `The shrunk run still fails if ${changeText(change)}.`),
    ...blockedLines(changeResults),
  ];
}

export function remedyLine({ change, withIt, without }: Remedy): string {
  const instead = `instead of ${without.failing}/${without.futures}`;
  return `If ${changeText(change)}, ${withIt.failing}/${withIt.futures} reruns fail ${instead}.`;
}

/** A remedy that was tried and did not help. */
function isIneffective({ change, passes }: ChangeResult): boolean {
  return !passes && (change.kind === 'durable' || change.kind === 'true-clocks');
}

function blockedLines(changeResults: readonly ChangeResult[]): string[] {
  const stopped = changeResults.filter(({ change }) => change.kind === 'delivered');
  const helpful = stopped.filter(({ passes }) => passes);
  if (helpful.length === 0) return [];
  const which =
    helpful.length === 1 ? 'one particular blocked message' : `any one of ${helpful.length} blocked messages`;
  return [`The shrunk run passes if ${which} is delivered.`];
}

/** How precisely the fault must be timed for this run to fail; undefined if that was not tried. */
export function timingText(
  fault: PlanOp,
  changeResults: readonly ChangeResult[],
  kind?: FaultKind,
): string | undefined {
  const moves = changeResults.flatMap(({ change, passes }) =>
    change.kind === 'moved' && change.fault === fault ? [{ byMs: change.byMs, passes }] : [],
  );
  const earlier = limitOf(moves.filter(({ byMs }) => byMs < 0));
  const later = limitOf(moves.filter(({ byMs }) => byMs > 0));
  const limits = [earlier, later].filter((limit) => limit !== null);
  if (moves.length === 0) return undefined;
  const widestMs = Math.max(...moves.map(({ byMs }) => Math.abs(byMs)));
  if (limits.length === 0)
    return `The shrunk run still fails if ${faultAt(fault, kind)} is shifted by up to ${widestMs} ms.`;
  const named = limits.map((byMs) => `${Math.abs(byMs)} ms ${directionOf(byMs)}`).join(' or ');
  return `The shrunk run passes if ${faultAt(fault, kind)} comes ${named}.`;
}

/** The smallest shift with which the run passes. */
function limitOf(moves: readonly { readonly byMs: number; readonly passes: boolean }[]): number | null {
  const passing = moves.filter(({ passes }) => passes).map(({ byMs }) => byMs);
  return passing.toSorted((a, b) => Math.abs(a) - Math.abs(b))[0] ?? null;
}

export function faultAt(fault: PlanOp, kind: FaultKind | undefined): string {
  // A crash point takes effect later, at a file call, and a step fault at a request or reply.
  const isArmed = kind === 'crash-point' || kind === 'step' || kind === 'stall';
  return `${faultName(fault)} ${isArmed ? 'armed ' : ''}at ${moment(fault.timeNs)}`;
}
