/**
 * A program that exits before any fault and any successful operation has not been tested. It may be
 * misconfigured, or lack something in our environment, so the verdict is unknown.
 */
import type { NodeExit, NodeHealth } from '../core/cluster.ts';
import type { History } from '../core/history/history.ts';
import { isShrunk, type Scenario } from '../core/scenario.ts';
import type { TargetKind } from '../target/kinds.ts';

/** The time from which an exit is a failure. Infinity if nothing has succeeded and no fault was injected. */
export function testedFromNs(history: History, scenario: Scenario, kind: TargetKind): number {
  // A program on `Env` has no set-up, and shrinking removes the operations that a crash does not need.
  if (kind === 'env' || isShrunk(scenario)) return -Infinity;
  for (let i = 0; i < history.length; i++)
    if (!history.isClient(i) || history.typeAt(i) === 'ok') return history.timeNsAt(i);
  return Infinity;
}

/** Such a node is still down at the end. If the system never worked, the others may be waiting for it. */
export function healthAfterEarlyExits(
  nodes: readonly NodeHealth[],
  exits: readonly NodeExit[],
  fromNs: number,
): readonly NodeHealth[] {
  const early = exits.filter(({ timeNs }) => timeNs < fromNs);
  if (early.length === 0) return nodes;
  return nodes.map((health) => {
    const { problem, ...rest } = health;
    const hasExited = early.some(({ node, isRestarted }) => node === health.node && !isRestarted);
    return problem !== undefined && (hasExited || fromNs === Infinity)
      ? { ...rest, inconclusive: problem }
      : health;
  });
}
