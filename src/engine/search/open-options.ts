/** Which decisions the user has left to the search. No recipe overrides an option that the user has given. */
import { isFaultOfKind } from '../../core/faults/fault-kind.ts';
import { STEP_NEMESIS } from '../../core/faults/protocol-step.ts';
import { DEPOSING_KINDS } from '../../run/held-fault.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { type LoadedTarget, traitsOf } from '../../target/kinds.ts';

export interface OpenOptions {
  /** The search may choose the nemeses, with their victims and options, or run without any. */
  readonly faults: boolean;
  /** The search may aim the faults, even if the user has named the nemeses. */
  readonly victims: boolean;
  /** The search may aim a fault at the leader, and one of the nemeses can depose it. */
  readonly depositions: boolean;
  /** The search may choose step faults and their timing. */
  readonly steps: boolean;
  /** The search may decide when the faults of other nemeses begin and end. */
  readonly timing: boolean;
  /** The search may choose both the rate and the time limit. A high rate would make a long run expensive. */
  readonly load: boolean;
  /** The search may give the system as long to recover as a long outage requires. */
  readonly recovery: boolean;
}

export function areOpen(...options: readonly unknown[]): boolean {
  return options.every((given) => given === undefined);
}

function mayDepose(nemesis: string): boolean {
  return nemesis === 'all' || isFaultOfKind({ nemesis }, ...DEPOSING_KINDS);
}

export function openOptions(input: ScenarioInput, target: LoadedTarget): OpenOptions {
  const { nemeses, triggers, schedule, quiet, rotates } = input;
  const isUnscheduled = !traitsOf(target).hasOwnPace && areOpen(schedule, quiet, rotates);
  const isPaceOpen = isUnscheduled && areOpen(input.pace, triggers, input.nemesisIntervalS);
  const victims = areOpen(input.nemesisTargets, input.nemesisOptions, triggers, schedule);
  const faults = victims && nemeses === undefined;
  const named = nemeses?.join();
  return {
    faults,
    victims,
    depositions: victims && (nemeses?.some(mayDepose) ?? true),
    steps: isPaceOpen && (faults || named === STEP_NEMESIS),
    timing: isPaceOpen && named !== STEP_NEMESIS && named !== '' && named !== 'none',
    load: isUnscheduled && areOpen(input.rate, input.timeLimitS),
    recovery: areOpen(input.recoveryS, input.recoveryRate),
  };
}
