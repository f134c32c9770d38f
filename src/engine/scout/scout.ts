/**
 * The simulator scouts for a real soak. A real seed mostly waits, so a background process uses the idle CPU
 * to run many more seeds in the simulator (`lead-search.ts`). The scenarios that fail there are *leads*, and
 * the soak runs them before its own next seeds (`lead-queue.ts`). Such a run is an ordinary real seed. The
 * simulated ones never count for the verdict.
 */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ScoutSummary } from '../../views/scout.ts';
import type { SeedResult } from '../../views/seed.ts';
import type { Context } from '../context.ts';
import { canSimulate } from '../explain/simulator-search.ts';
import type { WAIT } from '../pool/batch.ts';
import { BACKGROUND_PROCESSES } from '../pool/launcher.ts';
import { WorkerPool } from '../pool/worker-pool.ts';
import { type SeedSpec, scenarioOf } from '../seeds/seed.ts';
import type { SeedJob } from '../seeds/seed-loop.ts';
import { isRecoveryOpen } from '../seeds/slow-recovery.ts';
import { LeadQueue } from './lead-queue.ts';
import type { ScoutReport } from './scout-worker.ts';
import type { ScoutRequest } from './stand-in.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const WORKER = fileURLToPath(new URL(`./scout-worker${EXTENSION}`, import.meta.url));
/** No real soak runs this many seeds, so those of the scout differ from its own. */
const SEED_OFFSET = 1_000_000;

interface Budget {
  readonly leftMs: number;
}

export class Scout {
  readonly #request: ScoutRequest;
  readonly #budget: Budget;
  readonly #context: Context;
  readonly #pool: WorkerPool<ScoutRequest, ScoutReport | null>;
  readonly #queue = new LeadQueue();
  readonly #leadSpecs = new WeakSet<SeedSpec>();
  #seedCount = 0;

  /** Undefined unless faultline may simulate the target without being asked to. Call `stop` afterwards. */
  static async start(soak: ScoutRequest, budget: Budget, context: Context): Promise<Scout | undefined> {
    const { input, recipes, firstSeed } = soak;
    const first = await scenarioOf({ input, open: 'sampled', seed: firstSeed }, context.catalog);
    if (!(await canSimulate({ ...first, nemeses: [] }, context))) return undefined;
    return new Scout({ input, recipes, firstSeed: firstSeed + SEED_OFFSET }, budget, context);
  }

  private constructor(request: ScoutRequest, budget: Budget, context: Context) {
    this.#request = request;
    this.#budget = budget;
    this.#context = context;
    this.#pool = new WorkerPool({
      module: WORKER,
      launcher: context.launcher ?? BACKGROUND_PROCESSES,
      size: 1,
      purpose: 'scouts in the simulator',
      onInterim: (report) => this.#add(report!),
    });
    // The user has asked for a real soak, which must not fail or complain because of the simulator.
    this.#pool.run({ jobs: [request] }).then(
      () => this.stop(),
      () => this.stop(),
    );
  }

  /** A lead is waiting that is worth more than the rest of a running seed. */
  get hasUrgentLead(): boolean {
    return this.#queue.hasUrgentLead(this.#budget.leftMs / 1000);
  }

  isLead({ spec }: SeedJob): boolean {
    return this.#leadSpecs.has(spec);
  }

  /** The soak's own jobs, with the leads in between. */
  *withLeads(own: Iterable<SeedJob | typeof WAIT>): Generator<SeedJob | typeof WAIT> {
    for (const job of own) {
      if (typeof job === 'object') this.#queue.addOwnSeed();
      yield job;
      for (let lead = this.#nextLead(); lead !== undefined; lead = this.#nextLead()) yield lead;
    }
  }

  stop(): void {
    this.#pool.close();
  }

  /** Undefined if the target has not served in the simulator. */
  summary(results: readonly SeedResult[]): ScoutSummary | undefined {
    return this.#seedCount === 0
      ? undefined
      : { seeds: this.#seedCount, failures: this.#queue.failures(results) };
  }

  #add({ seeds, lead }: ScoutReport): void {
    this.#seedCount = seeds;
    if (lead !== undefined) this.#queue.update(lead);
  }

  #nextLead(): SeedJob | undefined {
    const scenario = this.#queue.take(this.#budget.leftMs / 1000);
    if (scenario === undefined) return undefined;
    const spec = { scenario, isRecoveryOpen: isRecoveryOpen(this.#request.input) };
    this.#leadSpecs.add(spec);
    this.#context.observer.note(
      `faultline: seed ${scenario.seed} has failed in the simulator, so it now runs on ${scenario.on}`,
    );
    return { spec };
  }
}
