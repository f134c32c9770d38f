/** Makes the runs that blame asks for, in processes of their own: their program is instrumented. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { Catalog } from '../catalog.ts';
import { BadInputError, FaultlineError } from '../core/errors.ts';
import type { Reproduction } from '../core/reproduction.ts';
import type { Scenario } from '../core/scenario.ts';
import { BROKEN, type Experiment, type Observed } from '../rca/blame/probe.ts';
import { type Blame, type BlameCase, blame } from '../rca/blame.ts';
import { ALL, swarm } from '../soak.ts';
import { sourceFolderOf } from './spans/hooks.ts';
import type { TimeBudget } from './time-budget.ts';
import { WorkerPool } from './worker-pool.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const MODULE = fileURLToPath(new URL(`./blame-worker${EXTENSION}`, import.meta.url));
/**
 * A patched program may hang where nothing is instrumented. This is many times what a run takes, as one that
 * is ended counts as invalid: on a busy machine it must not be one that would have passed.
 */
const PATIENCE = { ms: 3000, msPerStep: 0.002, coldMs: 120_000 };
/** A run is given up only so long after its step: it must not be counted as a broken one. */
const GRACE_MS = 250;
/** The runs of the survey: many small ones, as each draws other settings. */
const OTHERS = { count: 24, timeLimitS: 6, rate: 50 };

/** What a process is told. */
export interface BlameOrder {
  readonly failing: Reproduction;
  readonly experiment: Experiment;
  /** By the wall clock: from then on nobody waits for the answer, and the next step needs the process. */
  readonly untilMs?: number;
}

type Runs = Pick<BlameCase, 'smallest' | 'original' | 'pairs'>;

export class BlameLab {
  readonly #pool: WorkerPool<BlameOrder, Observed>;

  constructor(jobs: number) {
    const patience = { limitMs, answerFor: async () => BROKEN };
    this.#pool = new WorkerPool({ module: MODULE, size: jobs, patience, complain });
  }

  async blame(runs: Runs, budget: TimeBudget): Promise<Blame> {
    const failing = runs.smallest;
    // Loading the program is not to count against the first step.
    await this.observe(failing, [{ run: failing }], budget);
    return blame(await blameCaseOf(runs), (experiments, share) =>
      this.observe(failing, experiments, budget.part(share)),
    );
  }

  /** In the order of the experiments; fewer where time was up. */
  async observe(
    failing: Reproduction,
    experiments: readonly Experiment[],
    budget?: TimeBudget,
  ): Promise<Observed[]> {
    const answers: Observed[] = [];
    const limit = budget && { untilMs: Date.now() + budget.leftMs + GRACE_MS };
    await this.#pool.run({
      orders: experiments.map((experiment) => ({ failing, experiment, ...limit })),
      ...(budget && { signal: budget.signal() }),
      take: (answer) => answers.push(answer) === experiments.length,
    });
    return answers;
  }

  end(): void {
    this.#pool.end();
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
      // A target may serve a workload that is a file of its user, and cannot be found by its name.
      if (!(thrown instanceof BadInputError)) throw thrown;
    }
  }
  return { ...runs, others, home: sourceFolderOf((await catalog.find('target', target)).file) };
}

function limitMs({ experiment: { patch, stepsMax = 0 } }: BlameOrder, isCold: boolean): number {
  const { ms, msPerStep, coldMs } = PATIENCE;
  return isCold || patch === undefined ? coldMs : ms + msPerStep * stepsMax;
}

async function complain(_order: BlameOrder | null, how: string): Promise<Error> {
  return new FaultlineError('worker-died', `a process that changes the program died (${how})`);
}
