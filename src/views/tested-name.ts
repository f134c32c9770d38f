/** Names what a run tests, on the console and in pages. */
import type { Scenario } from '../core/scenario.ts';

/** `raft register`, or only `crdt` if the workload is named after its target. */
export function testedName({ target, workload }: Pick<Scenario, 'target' | 'workload'>): string {
  return target === workload ? target : `${target} ${workload}`;
}
