/**
 * Seeds whose faults outlast production timeouts. Other faults end within 6 s, so they never expire a session
 * of 10 s or a lease of 15 s, and the code that handles that would not run.
 */

import type { ScenarioInput } from '../../run/resolve.ts';
import { type LoadedTarget, traitsOf } from '../../target/kinds.ts';

type Pace = Required<Pick<ScenarioInput, 'nemesisIntervalS' | 'timeLimitS' | 'recoveryS' | 'rate'>>;

/**
 * A fault lasts up to twice the interval. Exponential backoff, as in TCP, can wait as long again after the
 * heal, so the recovery period grows with it.
 */
const LONG: Pace = { nemesisIntervalS: 8, timeLimitS: 40, recoveryS: 30, rate: 5 };
const VERY_LONG: Pace = { nemesisIntervalS: 30, timeLimitS: 180, recoveryS: 130, rate: 2 };

export interface LongOutages {
  readonly pace: Pace;
  /** Triggers stall a node in the middle of a procedure, such as between checking a lease and using it. */
  readonly areStalls: boolean;
}

interface Series {
  readonly first: number;
  readonly every: number;
  readonly paces: readonly Pace[];
  readonly areStalls: boolean;
}

/** A program on `Env` can shorten its timeouts with `simulated` settings; a Node program runs as it is. */
const ENV_PROGRAMS: readonly Series[] = [
  { first: 5, every: 10, paces: [LONG], areStalls: false },
  { first: 18, every: 20, paces: [LONG], areStalls: true },
];
const NODE_PROGRAMS: readonly Series[] = [
  { first: 5, every: 5, paces: [VERY_LONG, LONG], areStalls: false },
  { first: 8, every: 5, paces: [VERY_LONG, LONG], areStalls: true },
];

/** Undefined for most seeds. */
export function longOutages(target: LoadedTarget, seed: number): LongOutages | undefined {
  const { hasOwnPace, isExternal } = traitsOf(target);
  if (hasOwnPace) return undefined;
  for (const { first, every, paces, areStalls } of isExternal ? NODE_PROGRAMS : ENV_PROGRAMS) {
    const round = (seed - first) / every;
    if (round >= 0 && Number.isInteger(round)) return { pace: paces[round % paces.length]!, areStalls };
  }
  return undefined;
}
