/**
 * The scout's search. It samples the seeds that the real soak could run, and runs them in the simulator. A
 * real run repeats no timing, so a failure is worth trying there only if it recurs with other seeds. The
 * search therefore spends most of its runs on making its leads robust. For example:
 *
 * 1. A seed with partitions and clock faults at 150 operations per second fails. It is a lead.
 * 2. Its scenario fails with 1 of 3 further seeds.
 * 3. A variant with twice the clients passes, and is not run again.
 * 4. A variant without the clock faults fails with 4 of 4 seeds. It replaces the lead's scenario.
 *
 * A violated invariant is a lead too, because it shows which settings and faults matter. It ends its
 * run, which is therefore repeated without invariants. Only what a real run can show counts as a failure.
 */
import { KeyedRandom } from '../../core/random.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { SeedResult } from '../../views/seed.ts';
import { isObservable } from '../transfer.ts';
import { failureRate, type Lead, type SimulatedAnomaly, type Trials } from './lead.ts';
import type { variationsOf } from './variations.ts';

/** A scenario that has failed gets at least this many seeds. */
const RUNS_MIN = 3;
/** The search leaves a lead at this failure rate, or after this many runs. */
const SETTLED = { failureRate: 0.65, runCount: 30, fruitlessRunCount: 6 } as const;
/** One in this many runs is a new sample, even while there are leads to improve. */
const SAMPLE_EVERY = 3;
/** After this many violations, invariants would only hide what the histories of further samples show. */
const VIOLATIONS_MAX = 3;
/** The search ends with this many leads, which are more than a real soak has time for. */
const LEADS_MAX = 50;
/** If no operation succeeds in this many seeds, the program needs something that is not simulated. */
const IDLE_SEEDS_MAX = 5;

export interface Simulator {
  /** Runs a new scenario of the real soak. Undefined if the simulator cannot. */
  sample(
    seed: number,
    hasInvariants: boolean,
  ): Promise<{ readonly scenario: Scenario; readonly result: SeedResult } | undefined>;
  /** Runs a scenario for the real deployment, without invariants. Undefined if the simulator cannot. */
  rerun(scenario: Scenario): Promise<SeedResult | undefined>;
  variationsOf(scenario: Scenario, random: Parameters<typeof variationsOf>[2]): Promise<Partial<Scenario>[]>;
}

interface Family {
  readonly id: number;
  readonly anomalies: SimulatedAnomaly[];
  /** The scenario that was sampled, and its variants. */
  readonly variants: Trials[];
  runCount: number;
}

export class LeadSearch {
  readonly #simulator: Simulator;
  readonly #firstSeed: number;
  readonly #families: Family[] = [];
  #stepCount = 0;
  #hasServed = false;

  constructor(simulator: Simulator, firstSeed: number) {
    this.#simulator = simulator;
    this.#firstSeed = firstSeed;
  }

  /** False while no simulated operation has succeeded. */
  get hasServed(): boolean {
    return this.#hasServed;
  }

  get isOver(): boolean {
    return this.#families.length >= LEADS_MAX || (!this.#hasServed && this.#stepCount >= IDLE_SEEDS_MAX);
  }

  /** Runs one seed. Returns the lead that it has found or changed. */
  step(): Promise<Lead | undefined> {
    const seed = this.#firstSeed + this.#stepCount++;
    const open = this.#families.filter((family) => !isSettled(family));
    if (open.length === 0 || this.#stepCount % SAMPLE_EVERY === 0) return this.#sample(seed);
    return this.#improve(
      open.reduce((best, each) => (promiseOf(each) > promiseOf(best) ? each : best)),
      seed,
    );
  }

  async #sample(seed: number): Promise<Lead | undefined> {
    const violations = this.#families.filter(({ anomalies }) => !isObservable(anomalies[0]!));
    const sampled = await this.#simulator.sample(seed, violations.length < VIOLATIONS_MAX);
    if (sampled === undefined) return undefined;
    const { scenario, result } = sampled;
    this.#hasServed ||= result.counts.ok > 0;
    const anomaly = this.#hasServed ? leadingAnomaly(result) : undefined;
    if (anomaly === undefined) return undefined;
    const trials = isObservable(anomaly) ? { runCount: 1, failedSeeds: [seed] } : NO_TRIALS;
    const family = { id: seed, anomalies: [anomaly], variants: [{ scenario, ...trials }], runCount: 0 };
    this.#families.push(family);
    return isObservable(anomaly) ? leadOf(family) : this.#improve(family, seed);
  }

  async #improve(family: Family, seed: number): Promise<Lead> {
    const { variants, anomalies } = family;
    const index = await this.#nextVariant(family, seed);
    const { scenario, runCount, failedSeeds } = variants[index]!;
    const result = await this.#simulator.rerun({ ...scenario, seed });
    const anomaly = result && leadingAnomaly(result);
    const hasFailed = anomaly !== undefined && isObservable(anomaly);
    if (hasFailed && !anomalies.some(isObservable)) anomalies.push(anomaly);
    variants[index] = {
      scenario,
      runCount: runCount + 1,
      failedSeeds: [...failedSeeds, ...(hasFailed ? [seed] : [])],
    };
    family.runCount++;
    return leadOf(family);
  }

  /** A variant runs again if it has never passed, or has failed in few runs. Otherwise one is added. */
  async #nextVariant({ variants }: Family, seed: number): Promise<number> {
    const best = bestOf(variants);
    const newcomer = variants.findIndex((each) => each.runCount < RUNS_MIN && each.failedSeeds.length > 0);
    if (best.failedSeeds.length === best.runCount) return variants.indexOf(best);
    if (newcomer >= 0) return newcomer;
    const random = new KeyedRandom(seed, 'variant').at(0);
    const variations = random.shuffle(await this.#simulator.variationsOf(best.scenario, random));
    if (variations.length === 0) return variants.indexOf(best);
    const changes = variations.slice(0, 1 + random.int(2));
    return variants.push({ scenario: Object.assign({}, best.scenario, ...changes), ...NO_TRIALS }) - 1;
  }
}

const NO_TRIALS = { runCount: 0, failedSeeds: [] } as const;

function bestOf(variants: readonly Trials[]): Trials {
  return variants.reduce((best, each) => (failureRate(each) > failureRate(best) ? each : best));
}

function leadOf({ id, anomalies, variants }: Family): Lead {
  const best = bestOf(variants);
  return { id, variant: variants.indexOf(best), anomalies: [...anomalies], ...best };
}

/** The share of all its runs that have failed, with a bonus that lets each new lead have a few. */
function promiseOf({ variants, runCount }: Family): number {
  return (variants.reduce((sum, { failedSeeds }) => sum + failedSeeds.length, 0) + 1) / (runCount + 3);
}

function isSettled({ variants, runCount }: Family): boolean {
  if (failureRate(bestOf(variants)) >= SETTLED.failureRate) return true;
  const hasRecurred = variants.flatMap(({ failedSeeds }) => failedSeeds).length > 1;
  return runCount >= (hasRecurred ? SETTLED.runCount : SETTLED.fruitlessRunCount);
}

/** Prefers an anomaly that a real run can show. */
function leadingAnomaly({ valid, anomalies, reproduce }: SeedResult): SimulatedAnomaly | undefined {
  const anomaly = valid === false ? (anomalies.find(isObservable) ?? anomalies[0]) : undefined;
  return anomaly && { checker: anomaly.checker, type: anomaly.type, message: anomaly.message, reproduce };
}
