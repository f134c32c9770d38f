/**
 * Searches simulated runs for a failure that was seen on a real system. The search stores one run of each
 * kind of failure that it meets, and its progress, so that a later command continues it.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import { asFailure, type Failure, isSameFailure, withoutCrash } from '../../core/reproduction.ts';
import { isSimulated, type Scenario, SIMULATOR } from '../../core/scenario.ts';
import { assemble } from '../../run/assemble.ts';
import { isOptIn } from '../../run/capabilities.ts';
import { resolveScenario, type ScenarioInput } from '../../run/resolve.ts';
import { FILES, latestRun, linkLatest } from '../../store/run-directory.ts';
import { codeRunBy } from '../../store/scenario-modules.ts';
import { readSearchProgress, type SearchProgress, writeSearchProgress } from '../../store/search-progress.ts';
import { readResult, readScenario, type StoredRun } from '../../store/stored-run.ts';
import { duration } from '../../text/format.ts';
import { anomaliesOf, type CheckerAnomaly, type SeedResult } from '../../views/seed.ts';
import type { MetFailure, SimulatorSearch } from '../../views/simulator-search.ts';
import { completeRun } from '../complete-run.ts';
import { type Context, inStep } from '../context.ts';
import { provenanceOf } from '../provenance.ts';
import { realSchedules } from '../real-schedules.ts';
import { runSeeds, type SeedJob, type SeedOutcome } from '../seeds/seed-loop.ts';
import { givenSettings } from '../shrink/rerunner.ts';
import type { TimeBudget } from '../time-budget.ts';
import { rerunObstacle } from './real-run.ts';
import { SearchSeeds } from './search-seeds.ts';

/**
 * The shares of the budget after which no seed starts. `beforeReruns` leaves the rest to real reruns. `alone`
 * leaves time to store and explain a late failure. `withRelated` applies once there is a failure of the same
 * checker, which the rest can explain.
 */
const SHARES = { beforeReruns: 0.6, alone: 0.9, withRelated: 0.4 };
/** After this many seeds of one command, real reruns are more promising than further seeds. */
const SEEDS_BEFORE_RERUNS_MAX = 1000;
/** If no operation succeeds in this many seeds, the program needs something that is not simulated. */
const IDLE_SEEDS_MAX = 5;

export interface SearchRequest {
  readonly stored: StoredRun;
  readonly failure: Failure;
  /** See `SimulatorSupport`. The search omits the faults of the run's other nemeses. */
  readonly nemeses: readonly string[];
  /** Of the search and all that follows it. */
  readonly budget: TimeBudget;
  readonly jobs: number;
  readonly runsDir: string;
}

interface PlannedSearch extends SearchRequest {
  readonly seeds: SearchSeeds;
  /** A real rerun is possible, and fits into the time that the search leaves. */
  readonly areRerunsNext: boolean;
}

interface SearchJob extends SeedJob {
  readonly index: number;
}

interface FailedSeed {
  readonly index: number;
  readonly result: SeedResult;
}

/** Ends at the first run that fails in the same way, with its time, or if the target cannot be simulated. */
export async function searchSimulator(request: SearchRequest, context: Context): Promise<SimulatorSearch> {
  const { stored, failure, nemeses, budget } = request;
  const schedules = await realSchedules(stored, failure, context.catalog);
  const { faultline, node, git } = await provenanceOf(new Date());
  const key = JSON.stringify([withoutCrash(failure), faultline, node, git]);
  const obstacle =
    schedules.rerunMs > (1 - SHARES.beforeReruns) * budget.leftMs
      ? `a rerun takes about ${duration(schedules.rerunMs)}, which is too much of the budget.`
      : await rerunObstacle(stored.scenario, context);
  const seeds = new SearchSeeds(stored, schedules, simulatedInput({ ...stored.scenario, nemeses }));
  const planned = { ...request, seeds, areRerunsNext: obstacle === undefined };
  const search = await new Searcher(planned, readSearchProgress(stored.dir, key), context).run();
  return { ...search, rerunObstacle: obstacle };
}

class Searcher {
  readonly #request: SearchRequest;
  readonly #context: Context;
  readonly #seeds: SearchSeeds;
  /** No seed starts after it. */
  readonly #starts: TimeBudget;
  /** A seed in flight is dropped after it. */
  readonly #deadline: TimeBudget;
  readonly #withRelated: TimeBudget;
  readonly #endIndex: number;
  #progress: SearchProgress;
  readonly #failures: MetFailure[];
  /** The anomalies of the stored runs. */
  readonly #known: CheckerAnomaly[] = [];
  /** Of this command's seeds. */
  #finishedSeeds = 0;
  #hasServed = false;
  #isHopeless = false;

  constructor(request: PlannedSearch, progress: SearchProgress, context: Context) {
    const { seeds, areRerunsNext, budget, runsDir } = request;
    this.#request = request;
    this.#context = context;
    this.#seeds = seeds;
    this.#starts = budget.part(areRerunsNext ? SHARES.beforeReruns : SHARES.alone);
    this.#deadline = areRerunsNext ? this.#starts : budget;
    this.#withRelated = budget.part(SHARES.withRelated);
    this.#failures = progress.runs.flatMap((name) => this.#earlierFailure(path.resolve(runsDir, name)) ?? []);
    // The seeds of deleted runs have to fail again.
    const isIntact = this.#failures.length === progress.runs.length;
    const runs = this.#failures.map(({ run }) => path.basename(run!));
    this.#progress = isIntact ? progress : { ...progress, next: 0, seeds: 0, simulatedMs: 0, runs };
    this.#endIndex = areRerunsNext ? this.#progress.next + SEEDS_BEFORE_RERUNS_MAX : Infinity;
  }

  async run(): Promise<SimulatorSearch> {
    const { budget } = this.#request;
    const earlierSeeds = this.#progress.seeds;
    let seedsMs = 0;
    while (!this.#has('same')) {
      const leftMs = budget.leftMs;
      const failed = await this.#nextNewFailure();
      seedsMs += leftMs - budget.leftMs;
      if (failed === undefined || !(await this.#store(failed))) break;
    }
    const { seeds, simulatedMs } = this.#progress;
    return {
      failures: this.#failures,
      seeds,
      earlierSeeds,
      simulatedMs,
      seedMs: seedsMs / Math.max(1, this.#finishedSeeds),
      canResume: !this.#isHopeless,
    };
  }

  #has(match: MetFailure['match']): boolean {
    return this.#failures.some((each) => each.match === match);
  }

  /** Runs seeds until one fails in a way that no stored run does. */
  async #nextNewFailure(): Promise<FailedSeed | undefined> {
    const hasRelated = this.#has('related');
    const starts = hasRelated ? this.#withRelated : this.#starts;
    const deadline = hasRelated ? this.#withRelated : this.#deadline;
    if (starts.isOver) return undefined;
    let failed: FailedSeed | undefined;
    const purpose = 'searching for the failure in the simulator';
    const tracker = this.#context.observer.trackSeeds({ seeds: null, budgetMs: deadline.leftMs, purpose });
    await runSeeds(
      {
        jobs: this.#jobs(starts),
        execution: { kind: 'parallel', workers: this.#request.jobs, ordered: true },
        deadline: deadline.signal(),
        storesFailure: true,
        tracker,
        onOutcome: (outcome, { index }) => {
          if (failed !== undefined || this.#isHopeless) return true;
          if ('result' in outcome && this.#isNew(outcome.result)) failed = { index, result: outcome.result };
          else this.#count(outcome, index);
          return failed !== undefined || this.#isHopeless;
        },
      },
      // A seed that has failed continues after the deadline, but must not outlast the whole budget.
      { ...this.#context, signal: this.#request.budget.signal() },
    ).finally(() => tracker.end());
    writeSearchProgress(this.#request.stored.dir, this.#progress);
    return failed;
  }

  *#jobs(starts: TimeBudget): Generator<SearchJob> {
    for (let index = this.#progress.next; index < this.#endIndex && !starts.isOver; index++)
      yield { index, spec: this.#seeds.specAt(index) };
  }

  #isNew({ valid, anomalies }: SeedResult): boolean {
    const isUnknown = (anomaly: Failure): boolean =>
      !this.#known.some((each) => isSameFailure(each, anomaly));
    return valid === false && anomalies.some(isUnknown);
  }

  #count(outcome: SeedOutcome, index: number): void {
    if ('result' in outcome) {
      const { counts, durationMs } = outcome.result;
      this.#hasServed ||= counts.ok > 0;
      this.#isHopeless = ++this.#finishedSeeds >= IDLE_SEEDS_MAX && !this.#hasServed;
      this.#advance(index, durationMs);
      return;
    }
    if (!(outcome.error instanceof FaultlineError)) throw outcome.error;
    const { observer } = this.#context;
    const { message } = outcome.error;
    if (this.#seeds.hasOwnFaults(index)) {
      if (index === 0) observer.note(`the simulator cannot repeat the faults of the run: ${message}`);
      this.#advance(index, undefined);
    } else {
      observer.note(`the target does not run in the simulator: ${message}`);
      this.#isHopeless = true;
    }
  }

  /** After the deadline, results may skip a seed that was dropped. The next command starts with that seed. */
  #advance(index: number, durationMs: number | undefined): void {
    const { next, seeds, simulatedMs } = this.#progress;
    if (index !== next) return;
    const counted = durationMs !== undefined && { seeds: seeds + 1, simulatedMs: simulatedMs + durationMs };
    this.#progress = { ...this.#progress, ...counted, next: next + 1 };
  }

  /** False if there was no time. The seed then stays the next one, and the user gets its command. */
  async #store({ index, result }: FailedSeed): Promise<boolean> {
    const { stored, runsDir, budget } = this.#request;
    const { scenario, traceHash: replayedHash, reproduce, anomalies } = result;
    const met = { ...this.#closest(anomalies), reproduce };
    this.#finishedSeeds++;
    this.#seeds.writeSchedule(index);
    const latest = latestRun(runsDir);
    // The explanation of the same failure renders its report.
    const request = { scenario, runsDir, replayedHash, report: met.match !== 'same' };
    const run = await inStep('storing the simulated run', this.#context, () =>
      completeRun(request, budget.signal(), this.#context),
    );
    // A repeated `explain latest` must still mean the real run.
    if (latest !== null) linkLatest(runsDir, latest);
    if (run === null) {
      this.#failures.push({ ...met, run: null });
      return false;
    }
    this.#known.push(...anomalies);
    this.#advance(index, result.durationMs);
    if (run.result.valid === false) {
      this.#failures.push({ ...met, run: path.resolve(run.dir) });
      this.#progress = { ...this.#progress, runs: [...this.#progress.runs, path.basename(run.dir)] };
    } else this.#context.observer.note(`a simulated seed failed, but its replay did not: ${reproduce}`);
    writeSearchProgress(stored.dir, this.#progress);
    return true;
  }

  /** Undefined if the run is gone. The progress is untrusted, so its runs may load no other code. */
  #earlierFailure(dir: string): MetFailure | undefined {
    if (!existsSync(path.join(dir, FILES.result))) return undefined;
    const [scenario, result] = [readScenario(dir), readResult(dir)!];
    const allowed = codeRunBy(this.#request.stored.scenario);
    const isOwn = isSimulated(scenario) && codeRunBy(scenario).every((file) => allowed.includes(file));
    const anomalies = anomaliesOf(result.results.filter(({ valid }) => valid === false));
    if (!isOwn || result.valid !== false || anomalies.length === 0) return undefined;
    this.#known.push(...anomalies);
    return { ...this.#closest(anomalies), reproduce: result.reproduce, run: dir };
  }

  /** The anomaly of a simulated run that is most like the real one, or else its most severe. */
  #closest(anomalies: readonly CheckerAnomaly[]): Pick<MetFailure, 'match' | 'failure' | 'message'> {
    const sought = withoutCrash(this.#request.failure);
    const same = anomalies.find((each) => isSameFailure(each, sought));
    const related = anomalies.find(({ checker }) => checker === sought.checker);
    const anomaly = same ?? related ?? anomalies[0]!;
    const match = same ? 'same' : related ? 'related' : 'other';
    return { match, failure: asFailure(anomaly), message: anomaly.message };
  }
}

/** The same system under the same kinds of faults; timing and load are sampled per seed. */
export function simulatedInput(scenario: Scenario): ScenarioInput {
  // A real run that was stored without `testsFirstStart` had no sync before its load.
  const { target, workload, nemeses, bug, testsFirstStart = true } = scenario;
  // Settings may depend on the names of the nodes.
  const nodes = scenario.nodeNames === undefined ? {} : { nodes: scenario.nodes };
  const settings = givenSettings(scenario);
  return { target, workload, nemeses, bug, ...nodes, settings, testsFirstStart, on: SIMULATOR };
}

export type SimulatorSupport =
  | {
      readonly isSupported: true;
      /** The target may have native programs, whose simulated runs are slow. */
      readonly isOptIn: boolean;
      /** Those of the run's nemeses that the simulator has for this target. */
      readonly nemeses: readonly string[];
    }
  | { readonly isSupported: false; readonly reason: string };

/**
 * Whether the simulator supports the target, and some of its faults. A soak mixes many kinds of faults, and
 * a failure seldom needs just the one that the simulator lacks.
 */
export async function simulatorSupport(scenario: Scenario, context: Context): Promise<SimulatorSupport> {
  const whole = await supportWith(scenario, scenario.nemeses, context);
  if (whole.isSupported) return whole;
  const nemeses: string[] = [];
  for (const name of scenario.nemeses)
    if ((await supportWith(scenario, [name], context)).isSupported) nemeses.push(name);
  return nemeses.length === 0 ? whole : supportWith(scenario, nemeses, context);
}

async function supportWith(
  scenario: Scenario,
  nemeses: readonly string[],
  { catalog }: Context,
): Promise<SimulatorSupport> {
  try {
    const { target, deployment, workload } = await assemble(
      await resolveScenario(simulatedInput({ ...scenario, nemeses }), catalog),
      catalog,
    );
    const setting = { target: target.plugin, deployment, workload: workload.name };
    return { isSupported: true, isOptIn: isOptIn(setting), nemeses };
  } catch (thrown) {
    if (thrown instanceof BadInputError) return { isSupported: false, reason: thrown.message };
    throw thrown;
  }
}
