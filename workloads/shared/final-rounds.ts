/**
 * Final reads for eventually consistent systems: every replica is read repeatedly until the replicas have
 * had time to converge. A replica that still differs or lacks an update by then never will converge.
 */
import {
  concat,
  cycle,
  eachThread,
  type GeneratorLike,
  type Key,
  NS_PER_S,
  onThreads,
  sleep,
  type WorkloadOptions,
} from '../../src/index.ts';

/** The time allowed for the system to respond again after a fault, and then for replicas to converge. */
const RECOVERY_S = 10;
export const CONVERGENCE_S = 5;
const ROUND_S = 2;

/** How long replicas may take to converge after updates and faults. */
export function convergenceS({ recoveryS = RECOVERY_S }: WorkloadOptions): number {
  return recoveryS + CONVERGENCE_S;
}

function roundCountOf(options: WorkloadOptions): number {
  return Math.ceil(convergenceS(options) / ROUND_S) + 1;
}

/** The time from the first of the final rounds to the last. */
export function finalRoundsS(options: WorkloadOptions): number {
  return ROUND_S * roundCountOf(options);
}

export function finalRounds(keys: readonly Key[], options: WorkloadOptions): GeneratorLike {
  const reads = keys.map((key) => ({ f: 'read', key, value: null }));
  const rounds = roundCountOf(options);
  const all = concat(cycle(concat(...reads, sleep(ROUND_S * NS_PER_S)), rounds), ...reads);
  // Consecutive threads use different nodes.
  return onThreads((thread) => thread >= 0 && thread < options.nodeCount, eachThread(all));
}
