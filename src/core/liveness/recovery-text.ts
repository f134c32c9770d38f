/** The texts about slow recoveries and untested bounds, which read the same in every output. */
import { clipped } from '../wording.ts';
import type { SlowRecovery, UntestedBound } from './declared-bounds.ts';

const ERROR_CHARS_MAX = 200;

/** The warning up to its command. */
export function slowRecoveryText({ seed, durationMs, isLowerBound, part, error }: SlowRecovery): string {
  const length = `${isLowerBound ? 'at least ' : ''}${Math.round(durationMs / 100) / 10} s`;
  const quoted = quotedError(error);
  const symptom =
    part === null
      ? `a run that waited no longer failed with ${quoted}`
      : `${part} was unavailable for that long after a fault had ended, including any time that nodes took ` +
        `to restart, and its most common error was ${quoted}`;
  const advice = part === null ? '' : ' Declare recoverWithinS in the target to set a limit.';
  return (
    `the slowest recovery that did not count as a failure took ${length}, in seed ${seed}: ` +
    `${symptom}.${advice} To see it as a failure, run:`
  );
}

function quotedError(error: string): string {
  return JSON.stringify(clipped(error, ERROR_CHARS_MAX));
}

function obstacleText(obstacle: NonNullable<UntestedBound['obstacle']>): string {
  switch (obstacle.kind) {
    case 'no-fault':
      return 'was not tested, because no fault took effect and was healed';
    case 'too-few-requests':
      return 'was not tested, because too few operations or probes ran between a heal and its deadline';
    case 'still-failing':
      return (
        `was neither kept nor missed: ${obstacle.part} was still failing with ` +
        `${quotedError(obstacle.error)} when the fault-free period ended, but a single successful ` +
        'response counts as a recovery, and no gap without one was proven to exceed the bound'
      );
  }
}

export function untestedBoundText({ kind, role, withinS, nodes, command, obstacle }: UntestedBound): string {
  if (obstacle !== undefined) return `the ${kind} bound of ${withinS} s ${obstacleText(obstacle)}`;
  const node = role === undefined ? 'one node of the full cluster' : `one node of ${role}`;
  const needs =
    kind === 'recovery'
      ? 'a fault, and then operations or probes that either stop failing or all fail beyond the bound'
      : `enough operations or probes on other nodes while ${node} is down ` +
        'for longer than the bound, with no other fault';
  const scope = nodes === undefined ? '' : ` for ${nodes.join(', ')}`;
  const advice = command === undefined ? '' : `. To test it, run: ${command}`;
  return `the ${kind} bound of ${withinS} s was not tested${scope}; a test of it needs ${needs}${advice}`;
}
