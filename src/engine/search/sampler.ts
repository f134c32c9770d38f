/**
 * Samples the fresh scenarios of a guided soak. It refines the swarm of `../seeds/swarm.ts` to find more per
 * CPU second: heavy runs are short, the recovery period has little load, and faults are aimed by triggers.
 */

import type { Catalog } from '../../catalog.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { ANY_TRIGGER } from '../../core/faults/trigger.ts';
import { KeyedRandom, type Random } from '../../core/random.ts';
import { type Scenario, SIMULATOR } from '../../core/scenario.ts';
import { checkersOf } from '../../run/checkers.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { rivalOf, supportedNemeses } from '../../run/resolve-faults.ts';
import { canTrigger } from '../../run/resolve-search.ts';
import { type LoadedTarget, traitsOf } from '../../target/kinds.ts';
import { withGuidedDraws } from '../../target/resolve-settings.ts';
import { ALL, swarm } from '../seeds/swarm.ts';
import { longOutages } from './long-outages.ts';
import { mixNemeses, stallNemeses } from './nemesis-mix.ts';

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
/** Enough for the liveness checks, and for rare operations to succeed if the faults let none through. */
const RECOVERY_RATE = 25;
/** Triggered faults are brief and end the regular ones early, so the other seeds supply the long outages. */
const TRIGGERED_RATIO = 0.5;
/** Without triggers, most seeds have faults that outlast failure detectors, leases and grace periods. */
const UNTRIGGERED_INTERVALS_S = [0.3, 0.7, 1.2, 1.2, 2, 2, 3];
/** The third seed of a workload has no faults, and then every tenth. */
const FAULT_FREE = { first: 2, every: 10 };

/** Explicit inputs are kept; the rest is sampled from the seed. */
export async function sampleScenario(
  input: ScenarioInput,
  seed: number,
  catalog: Catalog,
): Promise<Scenario> {
  const random = new KeyedRandom(seed, 'search').at(0);
  const { plugin: target } = await catalog.target(input.target);
  const served = Object.keys(target.clients);
  const workload = input.workload === ALL ? inTurn(served, seed) : input.workload;
  // Triggers choose their own victims and times.
  const areFaultsOpen = areOpen(input.triggers, input.nemesisTargets, input.schedule);
  const turn = input.workload === ALL ? Math.floor(seed / served.length) : seed;
  const isCalm = areFaultsOpen && input.nemeses === undefined && turn % FAULT_FREE.every === FAULT_FREE.first;
  // A load is sampled as a whole: the rate of a short run would make a long one expensive.
  const isLoadOpen = areOpen(input.rate, input.timeLimitS, input.schedule, input.quiet, input.rotates);
  const isPaceOpen = isLoadOpen && areOpen(input.triggers, input.nemesisIntervalS, input.recoveryS);
  const long = isPaceOpen && !isCalm ? longOutages(target, seed) : undefined;
  const load =
    long?.pace ??
    (isLoadOpen
      ? sampleLoad(isCalm ? CALM_LOADS : LOADS, { target, workload: workload ?? served[0]! }, random)
      : {});
  const isTriggered = areFaultsOpen && (long?.areStalls ?? random.chance(TRIGGERED_RATIO));
  const pace = areFaultsOpen && !long && !isTriggered && { nemesisIntervalS: sampleIntervalS(load, random) };
  const draw = { given: input.settings ?? {}, workload: workload ?? served[0]!, seed };
  const settings = withGuidedDraws(target, draw);
  const rivals = await rivalsIn(target, catalog);
  const choose = long?.areStalls ? stallNemeses : mixNemeses;
  const scenario = await swarm(
    { ...load, ...pace, ...input, settings, ...(workload && { workload }) },
    seed,
    catalog,
    (possible, choices) => choose(withRivals(possible, rivals), choices),
  );
  if (isCalm) {
    const faultFree = await withoutFaults(scenario, target, catalog);
    if (faultFree !== undefined) return faultFree;
  }
  if (!isTriggered || !(await canTrigger(scenario.nemeses, catalog))) return scenario;
  return { ...scenario, triggers: [ANY_TRIGGER] };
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

function areOpen(...options: readonly unknown[]): boolean {
  return options.every((given) => given === undefined);
}

function sampleLoad(
  loads: readonly Load[],
  { target, workload }: { target: LoadedTarget; workload: string },
  random: Random,
): Partial<ScenarioInput> {
  const { hasOwnPace, sampledRateMax } = traitsOf(target);
  if (hasOwnPace) return {};
  const rateMax = (target.kind === 'env' ? target.defaultRateMax?.[workload] : undefined) ?? sampledRateMax;
  const { rate, timeLimitS, threads } = random.pick(
    loads.filter((each) => each === LIGHT || each.rate <= rateMax),
  );
  const recovery = rate > RECOVERY_RATE && { recoveryRate: RECOVERY_RATE };
  return { rate, timeLimitS, concurrency: random.pick(threads), ...recovery };
}

/** Each item once in every block of seeds, in random order. Independent draws would miss some for long. */
function inTurn(items: readonly string[], seed: number): string {
  const block = Math.floor(seed / items.length);
  return new KeyedRandom(block, 'workload order').at(0).shuffle(items)[seed % items.length]!;
}
