/**
 * The short seeds of a server target: bursts, step faults and brief faults. An operation costs CPU time and
 * waiting does not, so each of these seeds has a few hundred operations, however long it lasts.
 */
import { BURST } from '../../core/burst.ts';
import type { FaultKind } from '../../core/faults/fault-kind.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { STEP_NEMESIS } from '../../core/faults/protocol-step.ts';
import type { NodeId } from '../../core/node.ts';
import type { Random } from '../../core/random.ts';
import { isCrash, isCrashPoint, ofKind } from '../../run/adaptive/kinds.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { Shape } from '../../views/shape.ts';
import { inTurn } from './in-turn.ts';
import { rareCallSeed } from './rare-call-seeds.ts';
import { workersOf } from './shape.ts';
import type { Load, ShortSeed } from './short-seed-types.ts';
import { areOpen, type Choice } from './strategies.ts';

/** Enough clients that some are free while others wait for a held reply or a dead node. */
const CONCURRENCY = '24';
export const BURST_LOAD: Load = { ...BURST, concurrency: String(BURST.concurrency), opTimeoutS: 10 };

/**
 * Dense faults hide each other: no request reaches its last step, and an indeterminate write explains any
 * read. A seed therefore has about one fault for five operations, and most seeds have related kinds only.
 */
const FAILURE_STEPS: Load = {
  ...{ nemesisIntervalS: 1, rate: 28, timeLimitS: 9, opTimeoutS: 5 },
  ...{ nemesisTargets: ['kill-step', 'reset-step'], nemesisOptions: { perRound: 14 } },
};
/** The longest delay is two intervals. Short delays show races, and mix with the other kinds. */
const RACE_STEPS: Load = {
  ...{ nemesisIntervalS: 0.5, rate: 60, timeLimitS: 3.5, opTimeoutS: 5 },
  ...{ nemesisTargets: [], nemesisOptions: { perRound: 20 } },
};
const DELAYS = { nemesisTargets: ['hold-step', 'pause-step'], nemesisOptions: { perRound: 8 } };
const TIMEOUT_STEPS: Load = { ...DELAYS, nemesisIntervalS: 5, rate: 7, timeLimitS: 45, opTimeoutS: 15 };
const LEASE_STEPS: Load = { ...DELAYS, nemesisIntervalS: 25, rate: 2, timeLimitS: 125, opTimeoutS: 60 };
/** Each workload gets these loads in this order. */
const STEP_LOADS = [
  FAILURE_STEPS,
  TIMEOUT_STEPS,
  RACE_STEPS,
  TIMEOUT_STEPS,
  FAILURE_STEPS,
  LEASE_STEPS,
  RACE_STEPS,
];

const BRIEF_LOAD: Load = { nemesisIntervalS: 1, rate: 40, timeLimitS: 5, opTimeoutS: 5 };
/** An operation of a single node is cheap, and a compaction or a snapshot comes only after many. */
const BUSY_BRIEF_LOAD: Load = { nemesisIntervalS: 0.5, rate: 150, timeLimitS: 5, opTimeoutS: 5 };
/** Other programs write their snapshots on a timer, for which a crash point must wait. */
const PATIENT_BRIEF_LOAD: Load = { nemesisIntervalS: 4, rate: 5, timeLimitS: 80, opTimeoutS: 5 };
const PATIENT_RATIO = 0.7;

/** The stores restart at once, so that a short seed has several power failures. */
const STORE_CRASH_LOAD: Load = { nemesisIntervalS: 0.25, rate: 50, timeLimitS: 1.5, opTimeoutS: 5 };
/** Hundreds of updates pile up, which is more than a batch or a capped queue tends to hold. */
const BACKLOG_LOAD: Load = { nemesisIntervalS: 10, rate: 150, timeLimitS: 5, opTimeoutS: 5 };
/** Of this many brief seeds of a workload, the first crashes the stores and the second builds a backlog. */
const AIMED_EVERY = 10;

const isLasting = ofKind('disk-full', 'disk-error', 'clock');
const isOfDisks = ofKind(
  'power',
  'crash-point',
  'disk-corrupt',
  'disk-full',
  'disk-slow',
  'disk-error',
  'lost-disk',
);

export function stepsSeed({ turn, round = turn, isLoadOpen }: ShortSeed): Load {
  const load = isLoadOpen ? STEP_LOADS[round % STEP_LOADS.length]! : RACE_STEPS;
  return { ...load, nemeses: [STEP_NEMESIS], concurrency: CONCURRENCY };
}

/**
 * Broken connections stop no correct system. What they make a program leak must add up, so these faults
 * continue in an outage.
 */
const isOfConnections = ofKind('disconnect', 'reset');

/** `possible` are the nemeses to choose from, or those that the user has named. */
export function briefSeed(seed: ShortSeed, possible: readonly Nemesis[]): Load {
  const { input, shape, isLoadOpen, random } = seed;
  const aimed = aimedSeed(seed, possible) ?? rareCallSeed(seed, possible);
  if (aimed !== undefined) return { ...aimed, pace: 'brief', concurrency: CONCURRENCY };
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

/** Returns one of the two seeds that step faults cannot replace, if it is due and suits the system. */
function aimedSeed(seed: ShortSeed, possible: readonly Nemesis[]): Load | undefined {
  const { input, shape, turn, round = turn, isLoadOpen, clientNodes } = seed;
  if (shape?.kind !== 'services' || !areOpen(input.nemeses, input.nemesisTargets, input.nemesisOptions))
    return;
  const aimedAt = (nodes: readonly NodeId[], kind: FaultKind, load: Load): Load | undefined => {
    const nemesis = possible.find(ofKind(kind));
    if (nemesis === undefined || nodes.length === 0) return undefined;
    return { ...load, nemeses: [nemesis.name], nemesisTargets: ['all', ...nodes] };
  };
  if (round % AIMED_EVERY === 0) return aimedAt(shape.neededNodes, 'power', STORE_CRASH_LOAD);
  if (round % AIMED_EVERY !== 1 || !isLoadOpen) return undefined;
  return aimedAt(workersOf(shape, clientNodes), 'pause', BACKLOG_LOAD);
}

/**
 * Every second seed has no crash, because a restart would free what the program has leaked. The others have a
 * crash, alone or after a fault whose damage only a restart shows: a failed write, or a clock that has moved.
 * A replicated system has its crashes elsewhere.
 */
function briefNemeses(possible: readonly Nemesis[], { turn, shape }: Choice): readonly Nemesis[] {
  const crashes = possible.filter((each) => isCrash(each) || isCrashPoint(each));
  const others = possible.filter((each) => !crashes.includes(each));
  if (crashes.length === 0 || others.length === 0) return [inTurn(possible, turn, 'brief')];
  if (shape?.kind === 'replicated') return [inTurn(others, turn, 'brief')];
  if (turn % 2 === 1) return [inTurn(others, (turn - 1) / 2, 'brief')];
  const block = Math.floor(turn / 4);
  const crash = inTurn(crashes, block, turn % 4 === 0 ? 'crash' : 'second');
  const lasting = others.filter(isLasting);
  return turn % 4 === 0 || lasting.length === 0 ? [crash] : [inTurn(lasting, block, 'first'), crash];
}

/**
 * A network fault hits one link between two services, while the rest keeps serving. A disk fault hits the
 * nodes that everything needs, because the others tend to have no files.
 */
function aim(nemesis: Nemesis, shape: Shape, random: Random): Partial<ScenarioInput> {
  const { name, parameters = {} } = nemesis;
  if (isOfDisks(nemesis)) return { nemesisTargets: shape.neededNodes };
  if (parameters.from === undefined || shape.links.length === 0) return {};
  const [from, to] = random.shuffle(random.pick(shape.links));
  return { nemesisOptions: { [`${name}.from`]: from!, [`${name}.to`]: to! } };
}
