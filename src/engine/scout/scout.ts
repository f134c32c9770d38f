/**
 * The simulator scouts for a real soak. A real seed mostly waits, so a background process uses the idle CPU
 * to run many more seeds in the simulator (`lead-search.ts`). The scenarios that fail there are *leads*, and
 * the soak runs them before its own next seeds (`lead-queue.ts`). Such a run is an ordinary real seed. The
 * simulated ones never count for the verdict.
 */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Scenario } from '../../core/scenario.ts';
import { roundOfScenario, type ScenarioRound, withRounds } from '../../core/scenario-rounds.ts';
import type { LoadedTarget } from '../../target/kinds.ts';
import type { ScoutSummary } from '../../views/scout.ts';
import type { SeedResult } from '../../views/seed.ts';
import type { Context } from '../context.ts';
import { simulatorSupport } from '../explain/simulator-search.ts';
import { WAIT } from '../pool/batch.ts';
import { BACKGROUND_PROCESSES } from '../pool/launcher.ts';
import { WorkerPool } from '../pool/worker-pool.ts';
import { OVERHEAD_S } from '../search/real-deployment.ts';
import { allowsRounds, type RoundsPerSeed } from '../search/round-planner.ts';
import { type SeedSpec, scenarioOf, seedOf } from '../seeds/seed.ts';
import type { SeedJob } from '../seeds/seed-loop.ts';
import type { SeedTimer } from '../seeds/seed-timer.ts';
import { isRecoveryOpen } from '../seeds/slow-recovery.ts';
import type { TimeBudget } from '../time-budget.ts';
import { LeadQueue } from './lead-queue.ts';
import type { ScoutReport } from './scout-worker.ts';
import type { ScoutRequest } from './stand-in.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const WORKER = fileURLToPath(new URL(`./scout-worker${EXTENSION}`, import.meta.url));
/** No real soak runs this many seeds, so those of the scout differ from its own. */
const SEED_OFFSET = 1_000_000;
/** A lead fails for only some seeds, so it has this many rounds, and pays for one boot. */
const LEAD_ROUNDS = 3;

export interface ScoutedSoak extends ScoutRequest {
  readonly roundsPerSeed?: RoundsPerSeed | undefined;
  readonly budget: TimeBudget;
  readonly timer: SeedTimer;
}

export class Scout {
  readonly #soak: ScoutedSoak;
  readonly #target: LoadedTarget;
  readonly #context: Context;
  readonly #pool: WorkerPool<ScoutRequest, ScoutReport | null>;
  readonly #queue = new LeadQueue();
  readonly #leadSpecs = new WeakSet<SeedSpec>();
  #seedCount = 0;

  /** Undefined unless faultline may simulate the target without being asked to. Call `stop` afterwards. */
  static async start(soak: ScoutedSoak, context: Context): Promise<Scout | undefined> {
    const { input, firstSeed } = soak;
    const first = await scenarioOf({ input, open: 'sampled', seed: firstSeed }, context.catalog);
    const support = await simulatorSupport({ ...first, nemeses: [] }, context);
    if (!support.isSupported || support.isOptIn) return undefined;
    return new Scout(soak, (await context.catalog.target(input.target)).plugin, context);
  }

  private constructor(soak: ScoutedSoak, target: LoadedTarget, context: Context) {
    this.#soak = soak;
    this.#target = target;
    this.#context = context;
    this.#pool = new WorkerPool({
      module: WORKER,
      launcher: context.launcher ?? BACKGROUND_PROCESSES,
      size: 1,
      purpose: 'scouts in the simulator',
      onInterim: (report) => this.#add(report!),
    });
    const { input, recipes, firstSeed } = soak;
    const stop = (): void => this.stop();
    // The user has asked for a real soak, which must not fail or complain because of the simulator.
    this.#pool.run({ jobs: [{ input, recipes, firstSeed: firstSeed + SEED_OFFSET }] }).then(stop, stop);
  }

  isLead({ spec }: SeedJob): boolean {
    return this.#leadSpecs.has(spec);
  }

  /** The soak's own jobs, with the leads in between. */
  *withLeads(own: Iterable<SeedJob | typeof WAIT>): Generator<SeedJob | typeof WAIT> {
    for (const job of own) {
      if (job !== WAIT) this.#queue.addOwnSeed();
      yield job === WAIT ? job : this.#yielding(job);
      for (let lead = this.#nextLead(); lead !== undefined; lead = this.#nextLead())
        yield this.#yielding(lead);
    }
  }

  stop(): void {
    this.#pool.close();
  }

  /** Undefined if the target has not served in the simulator. */
  summary(results: readonly SeedResult[]): ScoutSummary | undefined {
    if (this.#seedCount === 0) return undefined;
    return { seeds: this.#seedCount, failures: this.#queue.failures(results) };
  }

  #add({ seeds, lead }: ScoutReport): void {
    this.#seedCount = seeds;
    if (lead !== undefined) this.#queue.update(lead);
  }

  /** The job ends after a round if a better lead is waiting, and would still fit into the budget. */
  #yielding(job: SeedJob): SeedJob {
    let roundCount = 1;
    const mayBeginRound = (): boolean => {
      const leftS = this.#soak.budget.leftMs / 1000 - OVERHEAD_S;
      if (this.#queue.outranks(seedOf(job.spec), leftS, roundCount)) return false;
      roundCount++;
      return true;
    };
    return { ...job, mayBeginRound };
  }

  #nextLead(): SeedJob | undefined {
    const { input, budget, timer } = this.#soak;
    const hasRoom = (timer.hasRoom || timer.hasRoomForFaults) && !budget.isOver;
    const scenario = hasRoom ? this.#queue.take(budget.leftMs / 1000) : undefined;
    if (scenario === undefined) return undefined;
    const spec = { scenario: this.#repeated(scenario), isRecoveryOpen: isRecoveryOpen(input) };
    this.#leadSpecs.add(spec);
    this.#context.observer.note(
      `faultline: seed ${scenario.seed} tries on ${scenario.on} what has failed in the simulator`,
    );
    return { spec, mayStartLate: true };
  }

  /** The checks of a run without faults, and the measurement of a failover, apply to a whole run. */
  #repeated(scenario: Scenario): Scenario {
    const { input, roundsPerSeed = 1 } = this.#soak;
    const count = roundsPerSeed === 'fitted' ? LEAD_ROUNDS : roundsPerSeed;
    const isWholeRun = scenario.nemeses.length === 0 || scenario.pace === 'failover';
    if (count === 1 || isWholeRun || !allowsRounds(input, this.#target)) return scenario;
    return withRounds(scenario, Array<ScenarioRound>(count).fill(roundOfScenario(scenario)));
  }
}
