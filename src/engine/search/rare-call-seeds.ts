/** The brief seeds whose crash points all wait for one rare file call. */
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { isCrashPoint } from '../../run/adaptive/kinds.ts';
import type { Load, ShortSeed } from './load.ts';
import type { RareCall } from './rare-calls.ts';
import { areOpen, type Choice } from './strategies.ts';

/** The fourth of every five brief seeds is such a seed. The first three try the most common faults. */
const ROUNDS = { every: 5, first: 3 } as const;
/** A seed lasts long enough to reach its call this many times, within the two limits. */
const LENGTH = { calls: 6, opsMax: 5000, secondsMax: 600 } as const;
/**
 * In a system of services, an operation is costly, and the calls are often those of a well-tested database.
 * Such a system therefore gets these seeds only for a call that a short seed reaches several times.
 */
const SERVICES_EVERY_OPS_MAX = 150;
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
  return {
    rate,
    timeLimitS: Math.ceil(Math.min(LENGTH.calls * everyS, LENGTH.opsMax / rate, LENGTH.secondsMax)),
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
  const cheap = rareCalls.filter(({ everyOps }) => everyOps <= SERVICES_EVERY_OPS_MAX);
  return cheap.length === 0 ? undefined : cheap[count % cheap.length];
}
