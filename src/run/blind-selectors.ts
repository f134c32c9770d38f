/** Finds the selectors of a scenario that need roles, if its target reports none. */
import { ROLE_SELECTORS } from '../core/faults/victims.ts';
import { isShrunk, type Scenario } from '../core/scenario.ts';
import { roundScenarios } from '../core/scenario-rounds.ts';
import { isServer, type LoadedTarget } from '../target/kinds.ts';
import { reportsLeader } from '../target/server-target.ts';
import type { Parts } from './assemble.ts';
import { nodeSelectors } from './resolve/node-targets.ts';

/** A program on `Env` shows only at run time whether it has roles. */
export function isLeaderUnknown(target: LoadedTarget): boolean {
  return isServer(target) && !reportsLeader(target);
}

/** A shrunk plan has none, because it names its nodes. */
export function blindSelectors(
  scenario: Scenario,
  { target, layout }: Pick<Parts, 'target' | 'layout'>,
): string[] {
  if (!isLeaderUnknown(target.plugin) || isShrunk(scenario)) return [];
  const named = roundScenarios(scenario).flatMap(({ nemesisTargets, schedule }) => [
    ...nemesisTargets,
    ...(schedule?.faults.flatMap(({ on }) => on) ?? []),
  ]);
  // A role or a service may have the name of a selector.
  return ROLE_SELECTORS.filter((each) => named.includes(each) && !nodeSelectors(layout).includes(each));
}
