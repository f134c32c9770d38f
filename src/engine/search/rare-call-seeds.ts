/** The brief seeds whose crash points all wait for one rare file call. */
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { isCrashPoint } from '../../run/adaptive/kinds.ts';
import type { Load, ShortSeed } from './load.ts';
import type { RareCall } from './rare-calls.ts';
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

/** The load is undefined unless such a seed is due and would override none of the user's options. */
export function rareCallSeed(seed: ShortSeed, possible: readonly Nemesis[]): Load | undefined {
  const { input, shape, isLoadOpen } = seed;
  const nemesis = possible.find(isCrashPoint);
  const call = dueCall(seed);
  const isOpen = isLoadOpen && areOpen(input.nemesisTargets, input.nemesisOptions);
  if (call === undefined || nemesis === undefined || !isOpen) return undefined;
  const { step, everyS, everyOps } = call;
  const rate = Math.ceil(everyOps / everyS);
  const opsMax = shape?.kind === 'single' ? OPS_MAX.single : OPS_MAX.services;
  return {
    rate,
    timeLimitS: Math.ceil(Math.min(CALLS * everyS, opsMax / rate, SECONDS_MAX)),
    // Under the brief pace, a crash point waits for up to three intervals.
    nemesisIntervalS: Number((everyS / 2).toPrecision(2)),
    opTimeoutS: 5,
    nemeses: [nemesis.name],
    nemesisTargets: [step, ...(shape?.neededNodes ?? [])],
    nemesisOptions: { [`${nemesis.name}.occurrence`]: 1 },
  };
}

function dueCall({ shape, turn, round = turn, rareCalls }: Choice): RareCall | undefined {
  if (rareCalls === undefined || round % ROUNDS.every !== ROUNDS.first) return undefined;
  const count = Math.floor(round / ROUNDS.every);
  if (shape?.kind === 'single')
    return rareCalls.length === 0 ? ASSUMED[count] : rareCalls[count % rareCalls.length];
  if (shape?.kind !== 'services') return undefined;
  const reachable = rareCalls.filter(({ everyOps }) => everyOps <= OPS_MAX.services);
  return reachable.length === 0 ? undefined : reachable[count % reachable.length];
}
