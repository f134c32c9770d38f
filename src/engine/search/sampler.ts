/**
 * Samples the fresh scenarios of a guided soak. It refines the swarm of `../seeds/swarm.ts` to find more per
 * CPU second: heavy runs are short, the recovery period has little load, and faults are aimed by triggers.
 */

import type { Catalog } from '../../catalog.ts';
import { isBurst } from '../../core/burst.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { ANY_TRIGGER } from '../../core/faults/trigger.ts';
import { KeyedRandom, type Random } from '../../core/random.ts';
import { type Scenario, SIMULATOR } from '../../core/scenario.ts';
import { TEST_COMMANDS } from '../../core/test-command.ts';
import { checkersOf } from '../../run/checkers.ts';
import { rivalOf, supportedNemeses } from '../../run/resolve/resolve-faults.ts';
import { canTrigger } from '../../run/resolve/resolve-search.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { isServer, type LoadedTarget, traitsOf } from '../../target/kinds.ts';
import { withGuidedDraws } from '../../target/resolve-settings.ts';
import { clientNodesOf } from '../../target/server-target.ts';
import { ALL, type NemesisChoice, SOAK_TIME_LIMIT_S, swarm, swarmNemeses } from '../seeds/swarm.ts';
import { inTurn } from './in-turn.ts';
import { adaptiveNemeses, cutNemeses, mixNemeses, stallNemeses } from './nemesis-mix.ts';
import { BURST_LOAD, briefSeed, stepsSeed } from './short-seeds.ts';
import { areOpen, type Choice, LONG_PACES } from './strategies.ts';

interface Load {
  readonly rate: number;
  readonly timeLimitS: number;
  readonly threads: readonly string[];
}

const FEW = ['1n', '2n', '3n'];
const LIGHT: Load = { rate: 10, timeLimitS: 30, threads: FEW };
const MODERATE: Load = { rate: 30, timeLimitS: 20, threads: FEW };
const BUSY: Load = { rate: 120, timeLimitS: 12, threads: FEW };
const HEAVY: Load = { rate: 400, timeLimitS: 6, threads: ['2n', '3n', '6n'] };
const BURST: Load = { rate: 1500, timeLimitS: 2, threads: ['3n', '10n'] };
/** Long runs meet many faults and heavy ones much concurrency. Each costs about the same CPU time. */
const LOADS = [LIGHT, LIGHT, MODERATE, MODERATE, BUSY, BUSY, BUSY, HEAVY, HEAVY, HEAVY, BURST, BURST];
/** A run without faults has no recovery period, so it must be long enough for the workload by itself. */
const CALM_LOADS = [LIGHT, MODERATE, BUSY];
/** Few operations, but time enough for an election. */
const SERVER_CALM_LOADS = [{ ...LIGHT, timeLimitS: 12 }];
const CALM_EVERY = 3;
/** Enough for the liveness checks, and for rare operations to succeed if the faults let none through. */
const RECOVERY_RATE = 25;
/** Triggered faults are brief and end the regular ones early, so the other seeds supply the long outages. */
const TRIGGERED_RATIO = 0.5;
/** Without triggers, most seeds have faults that outlast failure detectors, leases and grace periods. */
const UNTRIGGERED_INTERVALS_S = [0.3, 0.7, 1.2, 1.2, 2, 2, 3];

/** Enough clients that some are free while others wait for an isolated node. */
const ADAPTIVE_THREADS = ['4n', '6n', '12n'];
/** The interval is about the time in which systems fail over. The pace adapts if they need less. */
const ADAPTIVE_PACES = [
  { nemesisIntervalS: 1, rate: 20, timeLimitS: 40 },
  { nemesisIntervalS: 1, rate: 30, timeLimitS: 30 },
  { nemesisIntervalS: 1, rate: 30, timeLimitS: 30 },
  { nemesisIntervalS: 1, rate: 80, timeLimitS: 15 },
  { nemesisIntervalS: 2, rate: 20, timeLimitS: 40 },
  { nemesisIntervalS: 4, rate: 10, timeLimitS: 60 },
] as const;
/** The first seeds are short, so that a bug which any run shows is reported at once. */
const EARLY_PACE = { nemesisIntervalS: 1, rate: 30, timeLimitS: 10 } as const;
/** One in this many long seeds of a server is very long. An `Env` program can shorten its timeouts. */
const VERY_LONG_EVERY = 3;
/** Under this pace, each triggered fault waits until the services work again. */
const LONG_CUTS = { nemesisIntervalS: 6, timeLimitS: 60, rate: 5, pace: 'brief' } as const;
const LOW_RECOVERY_RATE = 10;

export interface SeedRequest extends Choice {
  readonly seed: number;
}

/** What a strategy samples; the user's input overrides it. */
interface Sample {
  readonly defaults: Partial<ScenarioInput>;
  readonly choose: NemesisChoice;
  readonly isTriggered: boolean;
}

interface Subject {
  readonly input: ScenarioInput;
  readonly target: LoadedTarget;
  readonly workload: string;
}

/** Explicit inputs are kept; the rest is sampled from the seed. */
export async function sampleScenario(
  input: ScenarioInput,
  request: SeedRequest,
  catalog: Catalog,
): Promise<Scenario> {
  const { seed, strategy } = request;
  const { plugin: target } = await catalog.target(input.target);
  const served = Object.keys(target.clients);
  const workload = input.workload === ALL ? workloadOf(request, served) : input.workload;
  const subject = { input, target, workload: workload ?? served[0]! };
  const random = new KeyedRandom(seed, 'search').at(0);
  const isShort = strategy === 'steps' || strategy === 'brief' || getsBurstLoad(request, subject);
  const { defaults, choose, isTriggered } = isShort
    ? {
        defaults: await shortDefaults(request, subject, random, catalog),
        choose: mixNemeses,
        isTriggered: false,
      }
    : sample(request, subject, random);
  const settings = withGuidedDraws(target, { given: input.settings ?? {}, workload: subject.workload, seed });
  const rivals = await rivalsIn(target, catalog);
  const scenario = await swarm(
    {
      ...(subject.workload === TEST_COMMANDS ? forCommands(defaults) : defaults),
      ...input,
      settings,
      ...(workload && { workload }),
    },
    seed,
    catalog,
    (possible, choices) => choose(withRivals(possible, rivals), choices),
  );
  if (isShort || isBurst(scenario)) return scenario;
  const faultFree = strategy === 'fault-free' ? await withoutFaults(scenario, target, catalog) : undefined;
  if (faultFree !== undefined) return faultFree;
  // Triggers choose their own victims and times.
  const mayTrigger = areOpen(input.triggers, input.nemesisTargets, input.schedule);
  if (!isTriggered || !mayTrigger || !(await canTrigger(scenario.nemeses, catalog))) return scenario;
  return { ...scenario, triggers: [ANY_TRIGGER] };
}

/** A test command is a whole process with a load of its own, so it keeps the default rate and timeout. */
function forCommands(defaults: Partial<ScenarioInput>): Partial<ScenarioInput> {
  const {
    rate: _rate,
    recoveryRate: _recovery,
    concurrency: _threads,
    opTimeoutS: _timeout,
    ...rest
  } = defaults;
  return { ...rest, timeLimitS: Math.min(rest.timeLimitS ?? Infinity, SOAK_TIME_LIMIT_S) };
}

/** Each workload has one seed of each round, whichever seed the search began with. */
function workloadOf({ strategy, turn, round }: Choice, served: readonly string[]): string {
  return inTurn(
    served,
    round === undefined ? turn : round * served.length + (turn % served.length),
    strategy,
  );
}

/** A workload's first fault-free seed is a burst, as are most others. The rest have a light load. */
function getsBurstLoad(
  { strategy, turn, round = turn, shape }: Choice,
  { input, workload }: Subject,
): boolean {
  if (workload === TEST_COMMANDS) return false;
  return strategy === 'fault-free' && shape !== undefined && round % CALM_EVERY !== 1 && isLoadOpen(input);
}

/** The nemeses that the user has named, or else those from which seeds are sampled. */
export async function possibleNemeses(
  input: ScenarioInput,
  isGuided: boolean,
  catalog: Catalog,
): Promise<readonly Nemesis[]> {
  const { plugin: target } = await catalog.target(input.target);
  const rivals = isGuided && input.nemeses === undefined ? await rivalsIn(target, catalog) : [];
  const possible = withRivals(await swarmNemeses(input, catalog), rivals);
  return possible.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** A load is sampled as a whole: the rate of a short run would make a long one expensive. */
function isLoadOpen({ rate, timeLimitS, schedule, quiet, rotates }: ScenarioInput): boolean {
  return areOpen(rate, timeLimitS, schedule, quiet, rotates);
}

async function shortDefaults(
  request: SeedRequest,
  subject: Subject,
  random: Random,
  catalog: Catalog,
): Promise<Partial<ScenarioInput>> {
  const { input, target, workload } = subject;
  if (request.strategy === 'fault-free') return { ...BURST_LOAD, nemeses: [], nemesisTargets: [] };
  const clientNodes = isServer(target) ? clientNodesOf(target, input.nodes ?? target.nodeCount) : [];
  const seed = { ...request, input, isLoadOpen: isLoadOpen(input), clientNodes, random };
  const load =
    request.strategy === 'steps'
      ? stepsSeed(seed)
      : briefSeed(seed, await possibleNemeses({ ...input, workload }, true, catalog));
  return { ...load, ...rates(load.rate, subject) };
}

function sample(request: SeedRequest, subject: Subject, random: Random): Sample {
  const { strategy, turn, shape } = request;
  const { input } = subject;
  if (strategy === 'long') {
    // Step faults already pause services for long, and any untriggered fault would keep them down.
    if (shape?.kind === 'services') return { defaults: LONG_CUTS, choose: cutNemeses, isTriggered: true };
    // Triggers stall a node in the middle of a procedure, such as between checking a lease and using it.
    const areStalls = turn % 2 === 1;
    const choose = areStalls ? stallNemeses : mixNemeses;
    const isVeryLong = shape !== undefined && turn % VERY_LONG_EVERY === VERY_LONG_EVERY - 1;
    return { defaults: LONG_PACES[isVeryLong ? 'very-long' : 'long'], choose, isTriggered: areStalls };
  }
  const isTriggered = random.chance(TRIGGERED_RATIO);
  if (strategy === 'adaptive') {
    const defaults = adaptiveDefaults(request, subject, random);
    const choose: NemesisChoice = (possible, choices) => adaptiveNemeses(possible, request, choices);
    return { defaults, choose, isTriggered: isTriggered && !request.isEarly };
  }
  const calmLoads = shape === undefined ? CALM_LOADS : SERVER_CALM_LOADS;
  const load = isLoadOpen(input) ? sampleLoad(strategy === 'timed' ? LOADS : calmLoads, subject, random) : {};
  const isPaceOpen = !isTriggered && areOpen(input.triggers, input.nemesisTargets, input.schedule);
  const pace = isPaceOpen && { nemesisIntervalS: sampleIntervalS(load, random) };
  return { defaults: { ...load, ...pace }, choose: mixNemeses, isTriggered };
}

function adaptiveDefaults(
  { isEarly, turn }: SeedRequest,
  subject: Subject,
  random: Random,
): Partial<ScenarioInput> {
  const { target, workload } = subject;
  const slowestOpS = target.kind === 'env' ? (target.slowestOpS?.[workload] ?? 0) : 0;
  const pace = isEarly ? EARLY_PACE : inTurn(ADAPTIVE_PACES, turn, 'pace');
  return {
    ...pace,
    pace: 'adaptive',
    nemesisTargets: [],
    opTimeoutS: Math.max(random.pick([1, 1, 3]), slowestOpS),
    concurrency: random.pick(ADAPTIVE_THREADS),
    ...rates(pace.rate, subject),
  };
}

function rates(wanted: number, subject: Subject): Partial<ScenarioInput> {
  const rate = Math.min(wanted, rateMaxOf(subject));
  return {
    rate,
    ...(subject.input.rate === undefined && { recoveryRate: Math.min(rate, LOW_RECOVERY_RATE) }),
  };
}

/**
 * Faults excuse every timeout, so only a run without them shows that requests get lost. Undefined if no
 * checker applies. Operations of a user's workload may time out by design, so only their errors are checked,
 * and Maelstrom's need no answer.
 */
async function withoutFaults(
  scenario: Scenario,
  target: LoadedTarget,
  catalog: Catalog,
): Promise<Scenario | undefined> {
  const isBundled = !scenario.isWorkloadInTarget && catalog.names('workload').includes(scenario.workload);
  // A user's client may lack a function, and a server may not be set up for it.
  const isStrict = isBundled && catalog.names('target').includes(scenario.target);
  const strict = isStrict && { checkerOptions: { 'answered.strict': true, ...scenario.checkerOptions } };
  const faultFree = { ...scenario, nemeses: [], nemesisTargets: [], ...strict };
  if ((await checkersOf(scenario, catalog)).some((each) => each.needsFaultFreeRuns)) return faultFree;
  if (!traitsOf(target).mustRespond) return undefined;
  // A driver may loop until it is killed.
  if (scenario.workload === TEST_COMMANDS) return faultFree;
  if (!isBundled) return catalog.names('target').includes(scenario.target) ? undefined : faultFree;
  return { ...faultFree, extraCheckers: [...(scenario.extraCheckers ?? []), 'answered'] };
}

/** The nemeses that `all` leaves out, because they cannot be combined with another. */
async function rivalsIn(target: LoadedTarget, catalog: Catalog): Promise<readonly Nemesis[]> {
  const { plugin: deployment } = await catalog.find('deployment', SIMULATOR);
  const supported = await supportedNemeses({ target, deployment, catalog });
  return supported.filter((each) => rivalOf(each, supported) !== undefined);
}

/** A rival is worth sampling wherever the nemesis that displaced it is. */
function withRivals(possible: readonly Nemesis[], rivals: readonly Nemesis[]): readonly Nemesis[] {
  return [...possible, ...rivals.filter((each) => rivalOf(each, possible) !== undefined)];
}

/** A short run still gets a few faults. */
function sampleIntervalS({ timeLimitS = Infinity }: Partial<ScenarioInput>, random: Random): number {
  return random.pick(UNTRIGGERED_INTERVALS_S.filter((intervalS) => 2.5 * intervalS <= timeLimitS));
}

function rateMaxOf({ target, workload }: Subject): number {
  const own = target.kind === 'env' ? target.defaultRateMax?.[workload] : undefined;
  return own ?? traitsOf(target).sampledRateMax;
}

function sampleLoad(loads: readonly Load[], subject: Subject, random: Random): Partial<ScenarioInput> {
  if (traitsOf(subject.target).hasOwnPace) return {};
  const rateMax = rateMaxOf(subject);
  const { rate, timeLimitS, threads } = random.pick(
    loads.filter((each) => each === LIGHT || each.rate <= rateMax),
  );
  const recovery = rate > RECOVERY_RATE && { recoveryRate: RECOVERY_RATE };
  return { rate, timeLimitS, concurrency: random.pick(threads), ...recovery };
}
