/** The brief seeds of a single server whose crash points all wait for one rare file call. */
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { isCrashPoint } from '../../run/adaptive/kinds.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { RareCall } from './rare-calls.ts';
import { areOpen, type Choice } from './strategies.ts';

interface Circumstances extends Choice {
  readonly input: ScenarioInput;
  readonly isLoadOpen: boolean;
}

type AimedLoad = Required<Pick<ScenarioInput, 'rate' | 'timeLimitS'>> & Partial<ScenarioInput>;

/** The fourth of every five brief seeds is such a seed. The first three try the most common faults. */
const ROUNDS = { every: 5, first: 3 } as const;
/** A seed lasts long enough to reach its call this many times, within the two limits. */
const LENGTH = { calls: 6, opsMax: 5000, secondsMax: 600 } as const;
/**
 * Ordinary seeds are too short for a timer of a minute, or for a threshold of a thousand writes. While no
 * rare call is known, the first two of these seeds therefore assume such a procedure.
 */
const ASSUMED: readonly RareCall[] = [
  { step: 'rename', everyS: 60, everyOps: 60 },
  { step: 'rename', everyS: 6, everyOps: 2400 },
];

/** Undefined unless such a seed is due, and overrides none of the user's options. */
export function rareCallSeed(seed: Circumstances, possible: readonly Nemesis[]): AimedLoad | undefined {
  const { input, isLoadOpen } = seed;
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
    nemesisTargets: [step],
    nemesisOptions: { [`${nemesis.name}.occurrence`]: 1 },
  };
}

function dueCall({ shape, turn, round = turn, rareCalls }: Choice): RareCall | undefined {
  if (shape?.kind !== 'single' || rareCalls === undefined || round % ROUNDS.every !== ROUNDS.first) return;
  const count = Math.floor(round / ROUNDS.every);
  return rareCalls.length === 0 ? ASSUMED[count] : rareCalls[count % rareCalls.length];
}
