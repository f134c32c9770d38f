/**
 * Runs that may show a failure on other code. A stored plan depends on exact timing, which any commit may
 * change, so there are three endless families of variants, each of which assumes less than the one before.
 */
import { NEMESIS_THREAD } from '../core/context.ts';
import type { Plan, PlannedLoad } from '../core/plan.ts';
import { KeyedRandom } from '../core/random.ts';
import type { FamilyName, Reproduction } from '../core/reproduction.ts';
import { type Scenario, withWholeRecovery } from '../core/scenario.ts';
import { NS_PER_MS } from '../core/time.ts';

export interface Variant {
  readonly scenario: Scenario;
  /** Without a plan, the generators decide. */
  readonly plan?: Plan;
  readonly load?: PlannedLoad;
}

type Shrunk = Pick<Reproduction, 'scenario' | 'plan'>;

export interface Family {
  /** Its failures that make a sample large enough. */
  readonly failuresWanted: number;
  variant(index: number): Variant;
}

/** Apart from the seeds that shrinking selected for failing. */
const FIRST_SEED = 2_000_000;
/** The lengths of these lists have no common factor, so that all combinations occur. */
const STRETCHES = [1, 1, 1.25, 1, 2, 1, 0.8];
const DELAYS_MS_MAX = [0, 100, 1000];
/** How much each pause varies by itself, as a natural logarithm. */
const SPREADS = [0, 0.3, 0.1, 1];
/** Operations this close together race, and an edit moves the window by more than a share of their pause. */
const RACE_MS = 3;
/** An edit can add more to an operation than its whole pause: a retry, a batch, a call to another service. */
const SLOWDOWNS_MS = [20, 100, 500];

/**
 * The generated load starts this long before the first operation of the plan, and ends this long after it.
 */
const LOAD_MARGIN_NS = 0.2e9;
const LOAD_OPS = 80;
const THREADS_PER_NODE = 4;
const TIME_LIMIT_S = 10;

export interface VariantId {
  /** No baseline counts the `slowed` ones, which are for code that has become slower. */
  readonly family: FamilyName | 'slowed';
  readonly index: number;
}

/** `lateNs` is added to all planned times. */
export function variantOf(shrunk: Shrunk, { family, index }: VariantId, lateNs = 0): Variant {
  if (family === 'reseeded') return reseeded(shortened(shrunk), index);
  if (family === 'slowed') return retimed(shrunk, index, lateNs, SLOWDOWNS_MS[index % SLOWDOWNS_MS.length]);
  return family === 'loaded' ? loaded(shrunk, index, lateNs) : retimed(shrunk, index, lateNs);
}

/** Those of `bisect`, whose revisions may run on a faultline that knows no planned load. */
export function familiesOf(shrunk: Reproduction, original: Reproduction): Family[] {
  return [
    { failuresWanted: 7, variant: (index) => retimed(shrunk, index) },
    { failuresWanted: 2, variant: (index) => reseeded(original.scenario, index) },
  ];
}

/** The plan with other randomness and pauses, in the same order. Each pause gains about `slowMs`. */
function retimed(
  { scenario, plan }: Shrunk,
  index: number,
  lateNs = 0,
  slowMs = 0,
): Variant & { plan: Plan } {
  const random = new KeyedRandom(index, 'variant');
  const inTurn = (list: readonly number[]): number => list[index % list.length]!;
  const [stretch, spread] = [inTurn(STRETCHES), inTurn(SPREADS)];
  const varied = (pauseNs: number): number =>
    stretch * pauseNs * Math.exp(spread * (1.5 * random.unit() - 0.5)) +
    spread * random.unit() * RACE_MS * NS_PER_MS +
    (slowMs === 0 ? 0 : slowMs * (0.5 + random.unit()) * NS_PER_MS);
  let [beforeNs, nowNs] = [0, lateNs + random.unit() * inTurn(DELAYS_MS_MAX) * NS_PER_MS];
  const moved = (timeNs: number): number => {
    // Simultaneous operations stay so.
    if (timeNs > beforeNs) nowNs += varied(timeNs - beforeNs);
    beforeNs = Math.max(beforeNs, timeNs);
    return Math.round(nowNs);
  };
  const ops = plan.ops
    .toSorted((a, b) => a.timeNs - b.timeNs)
    .map((op) => ({ ...op, timeNs: moved(op.timeNs) }));
  return {
    scenario: { ...scenario, forks: [{ atNs: 0, seed: FIRST_SEED + index }] },
    plan: { ...plan, ops, endNs: moved(plan.endNs ?? 0) },
  };
}

/**
 * The retimed faults, under a dense load on all nodes in place of the plan's few operations. It finds a
 * window that has moved, or that is now on another node.
 */
function loaded(shrunk: Shrunk, index: number, lateNs = 0): Variant {
  const { scenario, plan } = retimed(shrunk, index, lateNs);
  const firstNs = plan.ops.find(({ thread }) => thread !== NEMESIS_THREAD)?.timeNs ?? 0;
  // On few keys, operations meet each other most often.
  const keyCount = new Set(plan.ops.flatMap(({ key }) => key ?? [])).size;
  const [beginNs, endNs] = [Math.max(lateNs, firstNs - LOAD_MARGIN_NS), plan.endNs! + LOAD_MARGIN_NS];
  return {
    scenario: { ...withClientsOnAllNodes(scenario), ...(keyCount > 0 && { keyCount }) },
    plan: { ...plan, ops: plan.ops.filter(({ thread }) => thread === NEMESIS_THREAD) },
    load: { beginNs, endNs, meanGapNs: (endNs - beginNs) / LOAD_OPS },
  };
}

/** The whole scenario with another seed, which assumes nothing about timing. */
export function reseeded({ forks: _, ...scenario }: Scenario, index: number): Variant {
  return { scenario: { ...withWholeRecovery(scenario), seed: FIRST_SEED + index } };
}

/** The scenario of a shrunk run, which has only the nemeses that the failure needs, for the generators. */
export function shortened({ scenario, plan }: Shrunk): Scenario {
  // These fix the times of faults.
  const canShorten = (scenario.schedule ?? scenario.quiet ?? scenario.rounds) === undefined;
  const neededS = Math.max(TIME_LIMIT_S, Math.ceil((2 * (plan.endNs ?? 0)) / 1e9));
  const timeLimitS = canShorten ? Math.min(scenario.timeLimitS, neededS) : scenario.timeLimitS;
  return { ...withClientsOnAllNodes(scenario), timeLimitS };
}

/** Shrinking removes the threads that the plan does not use. */
export function withClientsOnAllNodes(scenario: Scenario): Scenario {
  const nodes = scenario.clientNodes?.length ?? scenario.nodes;
  return { ...scenario, concurrency: Math.max(scenario.concurrency, THREADS_PER_NODE * nodes) };
}

export function withoutNemeses(given: Scenario): Scenario {
  const { schedule, quiet, rotates, triggers, rounds, preparedFor, ...scenario } = given;
  return { ...scenario, nemeses: [], nemesisTargets: [] };
}
