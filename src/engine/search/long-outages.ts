/**
 * Seeds whose faults outlast production timeouts. Other faults end within 6 s, so they never expire a session
 * of 10 s or a lease of 15 s, and the code that handles that would not run.
 */
import { type AnyTarget, isMaelstromTarget, isServerTarget } from '../../env/server-target.ts';
import type { ScenarioInput } from '../../run/resolve.ts';

type Pace = Required<Pick<ScenarioInput, 'nemesisIntervalS' | 'timeLimitS' | 'recoveryS' | 'rate'>>;

/**
 * A fault lasts up to twice the interval. Exponential backoff, as in TCP, can wait as long again after the
 * heal, so the recovery period grows with it.
 */
const LONG: Pace = { nemesisIntervalS: 8, timeLimitS: 40, recoveryS: 30, rate: 5 };
const VERY_LONG: Pace = { nemesisIntervalS: 30, timeLimitS: 180, recoveryS: 130, rate: 2 };

const FIRST_SEED = 5;
/** A program on `Env` can shorten its timeouts with `simulated` settings; a Node program runs as it is. */
const ENV_PROGRAMS = { every: 10, paces: [LONG] };
const NODE_PROGRAMS = { every: 5, paces: [VERY_LONG, LONG] };

/** Undefined for most seeds. */
export function longOutages(target: AnyTarget, seed: number): Pace | undefined {
  // Maelstrom's workloads assume its own pace of faults.
  if (isMaelstromTarget(target)) return undefined;
  const { every, paces } = isServerTarget(target) ? NODE_PROGRAMS : ENV_PROGRAMS;
  const round = (seed - FIRST_SEED) / every;
  return round >= 0 && Number.isInteger(round) ? paces[round % paces.length] : undefined;
}
