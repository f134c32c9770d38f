/** Makes the runs that blame asks for, in processes of their own: their program is instrumented. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { Catalog } from '../catalog.ts';
import { FaultlineError } from '../core/errors.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { BROKEN, type Experiment, type Observed, type Probe } from '../rca/blame/probe.ts';
import { type Blame, type BlameCase, blame } from '../rca/blame.ts';
import { sourceFolderOf } from './spans/hooks.ts';
import type { TimeBudget } from './time-budget.ts';
import { WorkerPool } from './worker-pool.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const MODULE = fileURLToPath(new URL(`./blame-worker${EXTENSION}`, import.meta.url));
/**
 * A patched program may take all memory, or hang where nothing is instrumented. It has so many times as long
 * as the slowest run without a patch, which may include the start of a process. That is generous, as a run
 * that is ended counts as invalid: on a busy machine it must not be one that would have passed.
 */
const PATIENCE = 10;
const UNPATCHED_MS_MAX = 120_000;

/** What a process is told. */
export interface BlameOrder {
  readonly failing: Reproduction;
  readonly experiment: Experiment;
}

export class BlameLab {
  readonly #pool: WorkerPool<BlameOrder, Observed>;
  #slowestMs = 0;

  constructor(jobs: number) {
    const limitMs = ({ experiment }: BlameOrder) =>
      experiment.patch ? PATIENCE * this.#slowestMs : UNPATCHED_MS_MAX;
    const patience = { limitMs, answerFor: async () => BROKEN };
    this.#pool = new WorkerPool({ module: MODULE, size: jobs, patience, complain });
  }

  /** Resolves when a process has the program, and has done what an earlier search had left it at. */
  async ready(failing: Reproduction): Promise<void> {
    await this.#observe(failing, [{ run: failing }]);
  }

  async blame(runs: Omit<BlameCase, 'home'>, budget: TimeBudget): Promise<Blame> {
    const failing = runs.smallest;
    const { file } = await new Catalog().find('target', failing.scenario.target);
    const probe: Probe = (experiments, share) =>
      this.#observe(failing, experiments, budget.part(share).signal());
    // Loading the program is not to count against the first step.
    await probe([{ run: failing }], 1);
    return blame({ ...runs, home: sourceFolderOf(file) }, probe);
  }

  async #observe(
    failing: Reproduction,
    experiments: readonly Experiment[],
    signal?: AbortSignal,
  ): Promise<Observed[]> {
    const answers: Observed[] = [];
    let lastMs = performance.now();
    await this.#pool.run({
      orders: experiments.map((experiment) => ({ failing, experiment })),
      ...(signal && { signal }),
      onAnswer: (_, { experiment }) => {
        if (!experiment.patch) this.#slowestMs = Math.max(this.#slowestMs, performance.now() - lastMs);
        lastMs = performance.now();
      },
      take: (answer) => answers.push(answer) === experiments.length,
    });
    return answers;
  }

  end(): void {
    this.#pool.end();
  }
}

async function complain(_order: BlameOrder | null, how: string): Promise<Error> {
  return new FaultlineError('worker-died', `a process that changes the program died (${how})`);
}
