/**
 * The short seeds of a server target: bursts, step faults and brief faults. An operation costs CPU time and
 * waiting does not, so each of these seeds has a few hundred operations, however long it lasts.
 */
import { BURST } from '../../core/burst.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { Random } from '../../core/random.ts';
import { isCrash, isCrashPoint } from '../../run/adaptive/kinds.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { Shape } from '../../views/shape.ts';
import { inTurn } from './in-turn.ts';
import { areOpen, type Choice, STEP_NEMESIS } from './strategies.ts';

type Load = Required<Pick<ScenarioInput, 'rate' | 'timeLimitS'>> & Partial<ScenarioInput>;

/** Enough clients that some are free while others wait for a held reply or a dead node. */
const CONCURRENCY = '24';
export const BURST_LOAD: Load = { ...BURST, concurrency: String(BURST.concurrency), opTimeoutS: 10 };

/** The longest delay is two intervals. Short delays show races, and cost so little that a seed has many. */
const RACE_STEPS: Load = {
  ...{ nemesisIntervalS: 0.5, rate: 60, timeLimitS: 3, opTimeoutS: 5 },
  ...{ nemesisTargets: [], nemesisOptions: { perRound: 44 } },
};
/** A reset or a kill needs no time, so the seeds with long intervals have only the faults that do. */
const DELAYS = { nemesisTargets: ['hold-step', 'pause-step'], nemesisOptions: { perRound: 22 } };
const TIMEOUT_STEPS: Load = { ...DELAYS, nemesisIntervalS: 5, rate: 8, timeLimitS: 20, opTimeoutS: 15 };
const LEASE_STEPS: Load = { ...DELAYS, nemesisIntervalS: 25, rate: 3, timeLimitS: 50, opTimeoutS: 60 };
/** Each workload gets them in this order. */
const STEP_LOADS = [RACE_STEPS, TIMEOUT_STEPS, RACE_STEPS, TIMEOUT_STEPS, RACE_STEPS, LEASE_STEPS];

const BRIEF_LOAD: Load = { nemesisIntervalS: 1, rate: 40, timeLimitS: 5, opTimeoutS: 5 };
/** An operation of a single node is cheap, and a compaction or a snapshot comes only after many. */
const BUSY_BRIEF_LOAD: Load = { nemesisIntervalS: 0.5, rate: 150, timeLimitS: 5, opTimeoutS: 5 };
/** Other programs write their snapshots on a timer, for which a crash point must wait. */
const PATIENT_BRIEF_LOAD: Load = { nemesisIntervalS: 4, rate: 5, timeLimitS: 80, opTimeoutS: 5 };
const PATIENT_RATIO = 0.7;

/** What a short seed is sampled from. */
export interface ShortSeed extends Choice {
  readonly input: ScenarioInput;
  /** False if the user has given a part of the load, which may not suit a long seed. */
  readonly isLoadOpen: boolean;
  readonly random: Random;
}

export function stepsSeed({ turn, round = turn, isLoadOpen }: ShortSeed): Load {
  const load = isLoadOpen ? STEP_LOADS[round % STEP_LOADS.length]! : RACE_STEPS;
  return { ...load, nemeses: [STEP_NEMESIS], concurrency: CONCURRENCY };
}

/** These stop no correct system. What they make a program leak must add up, so they continue in an outage. */
function isOfConnections({ needs }: Nemesis): boolean {
  return needs[0] === 'client.disconnect' || needs[0] === 'net.reset';
}

/** `possible` are the nemeses to choose from, or those that the user has named. */
export function briefSeed(seed: ShortSeed, possible: readonly Nemesis[]): Load {
  const { input, shape, isLoadOpen, random } = seed;
  const nemeses = input.nemeses === undefined ? briefNemeses(possible, seed) : possible;
  const isPatient = isLoadOpen && nemeses.some(isCrashPoint) && random.chance(PATIENT_RATIO);
  const isOfServices = shape?.kind === 'services';
  const isOfLeaks = nemeses.every(isOfConnections);
  const load = isPatient ? PATIENT_BRIEF_LOAD : isOfServices && !isOfLeaks ? BRIEF_LOAD : BUSY_BRIEF_LOAD;
  const isAimOpen = isOfServices && areOpen(input.nemesisTargets, input.nemesisOptions);
  return {
    ...load,
    ...(!isOfLeaks && { pace: 'brief' }),
    concurrency: CONCURRENCY,
    nemeses: nemeses.map(({ name }) => name).sort(),
    nemesisTargets: [],
    ...(isAimOpen && aim(nemeses[0]!, shape, random)),
  };
}

/**
 * Every second seed has no crash, because a restart would free what the program has leaked. The others have a
 * crash, alone or after another fault such as a failed write. A replicated system has its crashes elsewhere.
 */
function briefNemeses(possible: readonly Nemesis[], { turn, shape }: Choice): readonly Nemesis[] {
  const crashes = possible.filter((each) => isCrash(each) || isCrashPoint(each));
  const others = possible.filter((each) => !crashes.includes(each));
  if (crashes.length === 0 || others.length === 0) return [inTurn(possible, turn, 'brief')];
  if (shape?.kind === 'replicated') return [inTurn(others, turn, 'brief')];
  if (turn % 2 === 1) return [inTurn(others, (turn - 1) / 2, 'brief')];
  const block = Math.floor(turn / 4);
  const crash = inTurn(crashes, block, turn % 4 === 0 ? 'crash' : 'second');
  return turn % 4 === 0 ? [crash] : [inTurn(others, block, 'first'), crash];
}

/**
 * A network fault hits one link between two services, while the rest keeps serving. A disk fault hits the
 * nodes that everything needs, because the others tend to have no files.
 */
function aim(
  { name, needs, parameters = {} }: Nemesis,
  shape: Shape,
  random: Random,
): Partial<ScenarioInput> {
  if (needs[0]!.startsWith('disk.')) return { nemesisTargets: shape.neededNodes };
  if (parameters.from === undefined || shape.links.length === 0) return {};
  const [from, to] = random.shuffle(random.pick(shape.links));
  return { nemesisOptions: { [`${name}.from`]: from!, [`${name}.to`]: to! } };
}
