/** The kinds of seeds that a search chooses from, and their shares of its cost. */
import type { ScenarioInput } from '../../run/resolve.ts';
import { type LoadedTarget, traitsOf } from '../../target/kinds.ts';

export const SAMPLED_STRATEGIES = ['adaptive', 'timed', 'solo', 'fault-free', 'long', 'very-long'] as const;
export const STRATEGIES = [...SAMPLED_STRATEGIES, 'branch'] as const;
export type Strategy = (typeof STRATEGIES)[number];

/** How a seed is sampled, and the number of seeds before it that were sampled so. */
export interface Choice {
  readonly strategy: (typeof SAMPLED_STRATEGIES)[number];
  readonly turn: number;
  /** One of the first seeds of its strategy, which are short. */
  readonly isEarly: boolean;
}

/** Other faults end within 6 s, so they never expire a session of 10 s or a lease of 15 s. */
export const LONG_PACES = {
  long: { nemesisIntervalS: 8, timeLimitS: 40, rate: 5 },
  'very-long': { nemesisIntervalS: 30, timeLimitS: 180, rate: 2 },
} as const;

export type Shares = Readonly<Partial<Record<Strategy, number>>>;

/** The cost of a seed relative to a timed one, until some have run. */
export const EXPECTED_COSTS: Readonly<Record<Strategy, number>> = {
  adaptive: 1,
  timed: 1,
  solo: 0.5,
  'fault-free': 0.25,
  long: 1,
  'very-long': 2.5,
  branch: 1,
};

/** Clients see a bug only if it damages their operations, which takes progress under a series of faults. */
const EXTERNAL: Shares = {
  adaptive: 68,
  timed: 7,
  solo: 5,
  'fault-free': 2,
  long: 6,
  'very-long': 6,
  branch: 6,
};
/**
 * An invariant sees a bug at once, so many faults serve it best. A program on `Env` can shorten its timeouts
 * with `sampled` settings, and needs no outage of minutes.
 */
const ENV: Shares = { adaptive: 33, timed: 35, 'fault-free': 3, long: 7, branch: 22 };

export function areOpen(...options: readonly unknown[]): boolean {
  return options.every((given) => given === undefined);
}

/** Leaves out the strategies that would override what the user has given. */
export function sharesOf(input: ScenarioInput, target: LoadedTarget): Shares {
  const { isExternal, hasOwnPace } = traitsOf(target);
  const { triggers, nemesisTargets, schedule, quiet, rotates, pace } = input;
  const isPaceOpen = !hasOwnPace && areOpen(schedule, quiet, rotates, triggers, input.nemesisIntervalS);
  const isLongOpen = isPaceOpen && areOpen(input.rate, input.timeLimitS, input.recoveryS, input.recoveryRate);
  const isOpen: Record<Strategy, boolean> = {
    adaptive: isPaceOpen || pace !== undefined,
    timed: pace === undefined,
    solo: isPaceOpen && areOpen(pace, input.nemeses, input.rate, input.timeLimitS),
    'fault-free': areOpen(input.nemeses, triggers, nemesisTargets, schedule, input.nemesisOptions),
    long: isLongOpen,
    'very-long': isLongOpen,
    branch: true,
  };
  const all = Object.entries(isExternal ? EXTERNAL : ENV);
  return Object.fromEntries(all.filter(([strategy]) => isOpen[strategy as Strategy]));
}
