/** The brief seeds whose crash points all wait for one rare file call. */
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { isCrashPoint } from '../../run/adaptive/kinds.ts';
import type { RareCall } from './rare-calls.ts';
import type { Load, ShortSeed } from './short-seed-types.ts';
import { areOpen, type Choice } from './strategies.ts';

/** The fourth of every five brief seeds is such a seed. The first three try the most common faults. */
const ROUNDS = { every: 5, first: 3 } as const;
/** A seed lasts long enough to reach its call this many times, within the limits below. */
const CALLS = 6;
const SECONDS_MAX = 600;
/** An operation of a system of services is costly, and its calls may be those of a well-tested database. */
const OPS_MAX = { single: 5000, services: 1000 } as const;
/**
 * Ordinary seeds are too short for a timer of a minute, or for a threshold of a thousand writes. While a
 * single server has no known rare call, the first two of these seeds therefore assume such a procedure.
 */
const ASSUMED: readonly RareCall[] = [
  { step: 'rename', everyS: 60, everyOps: 60 },
  { step: 'rename', everyS: 6, everyOps: 2400 },
];

/**
 * A seed of services has too few crashes to leave their moments to chance. The first seed for each call
 * therefore kills the node right after the call, when the procedure is half done.
 */
const RIGHT_AFTER = { callsLater: 1, crash: 'kill' } as const;

interface Aim extends RareCall {
  readonly moment?: typeof RIGHT_AFTER;
}

/** The load is undefined unless such a seed is due and would override none of the user's options. */
export function rareCallSeed(seed: ShortSeed, possible: readonly Nemesis[]): Load | undefined {
  const { input, shape, isLoadOpen } = seed;
  const nemesis = possible.find(isCrashPoint);
  const aim = dueAim(seed);
  const isOpen = isLoadOpen && areOpen(input.nemesisTargets, input.nemesisOptions);
  if (aim === undefined || nemesis === undefined || !isOpen) return undefined;
  const { step, everyS, everyOps, moment } = aim;
  const opsMax = shape?.kind === 'services' ? OPS_MAX.services : OPS_MAX.single;
  const rate = Math.ceil(everyOps / everyS);
  const options = Object.entries({ occurrence: 1, ...moment });
  return {
    rate,
    timeLimitS: Math.ceil(Math.min(CALLS * everyS, opsMax / rate, SECONDS_MAX)),
    // Under the brief pace, a crash point waits for up to three intervals.
    nemesisIntervalS: Number((everyS / 2).toPrecision(2)),
    opTimeoutS: 5,
    nemeses: [nemesis.name],
    nemesisTargets: [step, ...(shape?.neededNodes ?? [])],
    nemesisOptions: Object.fromEntries(options.map(([name, value]) => [`${nemesis.name}.${name}`, value])),
  };
}

function dueAim({ shape, turn, round = turn, rareCalls }: Choice): Aim | undefined {
  if (rareCalls === undefined || round % ROUNDS.every !== ROUNDS.first) return undefined;
  const count = Math.floor(round / ROUNDS.every);
  if (shape?.kind === 'single')
    return rareCalls.length === 0 ? ASSUMED[count] : rareCalls[count % rareCalls.length];
  if (shape?.kind !== 'services') return undefined;
  const reachable = rareCalls.filter(({ everyOps }) => everyOps <= OPS_MAX.services);
  if (reachable.length === 0) return undefined;
  const aim = reachable[count % reachable.length]!;
  return count < reachable.length ? { ...aim, moment: RIGHT_AFTER } : aim;
}
