/** The kinds of seeds that a search chooses from, and their shares of its cost. */
import { STEP_NEMESIS } from '../../core/faults/protocol-step.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { type LoadedTarget, traitsOf } from '../../target/kinds.ts';
import type { Shape } from '../../views/shape.ts';
import type { RareCall } from './rare-calls.ts';

export const SAMPLED_STRATEGIES = ['fault-free', 'steps', 'brief', 'adaptive', 'timed', 'long'] as const;
export const STRATEGIES = [...SAMPLED_STRATEGIES, 'branch'] as const;
export type Strategy = (typeof STRATEGIES)[number];

/** How a seed is sampled, and the number of seeds before it that were sampled so. */
export interface Choice {
  readonly strategy: (typeof SAMPLED_STRATEGIES)[number];
  readonly turn: number;
  /** One of the first seeds of its strategy, which are short. */
  readonly isEarly: boolean;
  /** How many seeds of this strategy each workload has had in this search. */
  readonly round?: number | undefined;
  /** Set for a server target. */
  readonly shape?: Shape | undefined;
  /** Set if a server writes files: the calls that earlier seeds have reached only now and then. */
  readonly rareCalls?: readonly RareCall[] | undefined;
}

/** Other faults end within 6 s, so they never expire a session of 10 s or a lease of 15 s. */
export const LONG_PACES = {
  long: { nemesisIntervalS: 8, timeLimitS: 40, rate: 5 },
  'very-long': { nemesisIntervalS: 30, timeLimitS: 180, rate: 2 },
} as const;

export type Shares = Readonly<Partial<Record<Strategy, number>>>;

/** The cost of a seed relative to a timed one, until some have run. */
export const EXPECTED_COSTS: Readonly<Record<Strategy, number>> = {
  'fault-free': 0.25,
  steps: 0.5,
  brief: 0.5,
  adaptive: 1,
  timed: 1,
  long: 1,
  branch: 1,
};

/** In percent. `env` is for the targets that have no shape. */
const SHARES: Readonly<Record<Shape['kind'] | 'env', Shares>> = {
  // Most mistakes of a service are in what it does when one query or reply fails.
  services: { 'fault-free': 4, steps: 60, brief: 26, long: 10 },
  single: { 'fault-free': 5, steps: 8, brief: 55, timed: 14, long: 12, branch: 6 },
  // Clients see a bug in replication only if the system makes progress under a series of faults.
  replicated: { 'fault-free': 3, steps: 6, brief: 5, adaptive: 68, long: 12, branch: 6 },
  // An invariant sees a bug at once, so many faults serve it best.
  env: { 'fault-free': 3, adaptive: 33, timed: 35, long: 7, branch: 22 },
};

/**
 * Each workload of a server begins with these seeds, whatever they cost. A minute buys only about fifteen
 * seeds of services around a database, so those cover each kind of fault before any kind is repeated.
 * `short-seeds.ts` says what the first, second and third seed of each strategy are.
 */
export const OPENINGS: Readonly<Record<Shape['kind'], readonly Strategy[]>> = {
  services: ['fault-free', 'steps', 'steps', 'brief', 'steps', 'brief'],
  single: ['fault-free'],
  replicated: ['fault-free'],
};

export function areOpen(...options: readonly unknown[]): boolean {
  return options.every((given) => given === undefined);
}

/** Leaves out the strategies that would override what the user has given. */
export function sharesOf(input: ScenarioInput, target: LoadedTarget, shape: Shape | undefined): Shares {
  const { nemeses, triggers, nemesisTargets, schedule, quiet, rotates, pace } = input;
  const isPaceOpen =
    !traitsOf(target).hasOwnPace && areOpen(pace, schedule, quiet, rotates, triggers, input.nemesisIntervalS);
  const areFaultsOpen = areOpen(nemeses, nemesisTargets, input.nemesisOptions);
  const hasOnlySteps = nemeses?.join() === STEP_NEMESIS;
  const hasOthers = isPaceOpen && !hasOnlySteps && nemeses?.length !== 0 && nemeses?.join() !== 'none';
  const isOpen: Record<Strategy, boolean> = {
    'fault-free': areFaultsOpen && areOpen(triggers, schedule),
    steps: isPaceOpen && (areFaultsOpen || hasOnlySteps),
    brief: hasOthers,
    adaptive: hasOthers,
    timed: hasOthers,
    long: hasOthers && areOpen(input.rate, input.timeLimitS, input.recoveryS, input.recoveryRate),
    branch: true,
  };
  const open = Object.entries(SHARES[shape?.kind ?? 'env']).filter(([each]) => isOpen[each as Strategy]);
  const shares: Shares = Object.fromEntries(open);
  const hasFaults = open.some(([each]) => each !== 'fault-free' && each !== 'branch');
  // The user has said when faults come, or that none do, so one strategy samples all that is left open.
  return hasFaults ? shares : { ...shares, [pace ?? 'timed']: 100 - (shares.branch ?? 0) };
}
