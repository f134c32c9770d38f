/** Names a round of a run. */
import type { Scenario } from '../core/scenario.ts';
import { roundLabel } from '../core/verdict/failing-round.ts';

/** `number` counts from 1. Undefined if the scenario has no such round. */
export function roundText({ rounds }: Pick<Scenario, 'rounds'>, number = 0): string | undefined {
  const round = rounds?.[number - 1];
  return round && `round ${number} (${roundLabel(round)})`;
}
