/** Runs the experiments of fault localization in worker processes, where the target is instrumented. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { Catalog } from '../../catalog.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import { BROKEN, type Experiment, type Observed } from '../../rca/blame/probe.ts';
import { type Blame, type BlameCase, blame } from '../../rca/blame.ts';
import { WorkerPool } from '../pool/worker-pool.ts';
import { ALL, swarm } from '../seeds/swarm.ts';
import type { TimeBudget } from '../time-budget.ts';
import { sourceDirectoryOf } from './loader-hooks.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const MODULE = fileURLToPath(new URL(`./blame-worker${EXTENSION}`, import.meta.url));
/**
 * A patched program may hang where nothing is instrumented. The timeout is many times what a run takes,
 * because a killed run counts as invalid, even on a busy machine.
 */
const TIMEOUT = { ms: 3000, msPerStep: 0.002, coldMs: 120_000 };
/** A run is abandoned only this long after its step has ended, so that it is not counted as broken. */
const GRACE_MS = 250;
/** The runs of the survey: many small ones, as each samples other settings. */
const OTHERS = { count: 24, timeLimitS: 6, rate: 50 };

export interface BlameJob {
  readonly failing: Reproduction;
  readonly experiment: Experiment;
  /** Wall-clock time after which the result is not awaited, and the next step needs the worker. */
  readonly untilMs?: number;
}

type Runs = Pick<BlameCase, 'smallest' | 'original' | 'pairs'>;

export class BlamePool {
  readonly #pool: WorkerPool<BlameJob, Observed>;

  constructor(jobs: number) {
    this.#pool = new WorkerPool({
      module: MODULE,
      size: jobs,
      purpose: 'patches the program',
      timeoutMs,
      onCrash: () => BROKEN,
    });
  }

  async blame(runs: Runs, budget: TimeBudget): Promise<Blame> {
    const failing = runs.smallest;
    // Warms the workers up, so that loading does not count against the first step.
    await this.observe(failing, [{ run: failing }], budget);
    return blame(await blameCaseOf(runs), (experiments, share) =>
      this.observe(failing, experiments, budget.part(share)),
    );
  }

  /** In the order of the experiments; fewer if the time ran out. */
  async observe(
    failing: Reproduction,
    experiments: readonly Experiment[],
    budget?: TimeBudget,
  ): Promise<Observed[]> {
    const results: Observed[] = [];
    const limit = budget && { untilMs: Date.now() + budget.leftMs + GRACE_MS };
    await this.#pool.run({
      jobs: experiments.map((experiment) => ({ failing, experiment, ...limit })),
      ...(budget && { signal: budget.signal() }),
      inOrder: (result) => results.push(result) === experiments.length,
    });
    return results;
  }

  close(): void {
    this.#pool.close();
  }
}

export async function blameCaseOf(runs: Runs): Promise<BlameCase> {
  const catalog = new Catalog();
  const { target, bug, workload: own } = runs.original.scenario;
  const { count, ...light } = OTHERS;
  const others: Scenario[] = [];
  for (let seed = 0; seed < count; seed++) {
    const workload = seed % 2 === 0 ? own : ALL;
    try {
      others.push(await swarm({ target, bug, workload, ...light }, seed, catalog));
    } catch (thrown) {
      // A workload in a user's file cannot be found by name.
      if (!(thrown instanceof BadInputError)) throw thrown;
    }
  }
  return { ...runs, others, home: sourceDirectoryOf((await catalog.find('target', target)).file) };
}

function timeoutMs({ experiment: { patch, stepsMax = 0 } }: BlameJob, isCold: boolean): number {
  const { ms, msPerStep, coldMs } = TIMEOUT;
  return isCold || patch === undefined ? coldMs : ms + msPerStep * stepsMax;
}
