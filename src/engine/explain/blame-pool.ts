/** Runs the experiments of fault localization in worker processes, where the target is instrumented. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Catalog } from '../../catalog.ts';
import { BROKEN, type Outcome, type Probe } from '../../rca/blame/experiment.ts';
import { type Blame, type BlameCase, blame } from '../../rca/blame.ts';
import { traitsOf } from '../../target/kinds.ts';
import { HOOKABLE_PROCESSES } from '../pool/launcher.ts';
import { WorkerPool } from '../pool/worker-pool.ts';
import type { TimeBudget } from '../time-budget.ts';
import type { BlameJob } from './experiment-runner.ts';
import { sourceDirectoryOf } from './loader-hooks.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const MODULE = fileURLToPath(new URL(`./blame-worker${EXTENSION}`, import.meta.url));
/**
 * A patched program may hang where nothing is instrumented. The timeout is many times what a run takes,
 * because a killed run counts as invalid, even on a busy machine.
 */
const TIMEOUT = { ms: 5000, msPerStep: 0.002, coldMs: 120_000 };

export class BlamePool {
  readonly #onRun: () => void;
  readonly #pool: WorkerPool<BlameJob, Outcome>;

  constructor(jobs: number, onRun: () => void = () => {}) {
    this.#onRun = onRun;
    this.#pool = new WorkerPool({
      module: MODULE,
      launcher: HOOKABLE_PROCESSES,
      size: jobs,
      purpose: 'patches the program',
      timeoutMs,
      onCrash: () => BROKEN,
    });
  }

  async blame(
    runs: Omit<BlameCase, 'home' | 'isExternal'>,
    budget: TimeBudget,
    catalog: Catalog,
  ): Promise<Blame> {
    const { file, plugin } = await catalog.target(runs.original.scenario.target);
    const [home, { isExternal }] = [sourceDirectoryOf(file), traitsOf(plugin)];
    const probe: Probe = async (experiments, share, onOutcome) => {
      if (budget.isOver) return false;
      let [count, isStopped] = [0, false];
      await this.#pool.run({
        jobs: experiments.map((experiment) => ({ warmUp: runs.smallest, experiment })),
        signal: budget.part(share).signal(),
        inOrder: (outcome) => {
          this.#onRun();
          isStopped = onOutcome(outcome, count++);
          return isStopped;
        },
      });
      return isStopped || count === experiments.length;
    };
    return blame({ ...runs, home, isExternal }, probe);
  }

  close(): void {
    this.#pool.close();
  }
}

function timeoutMs({ experiment: { patch, stepsMax = 0 } }: BlameJob, isCold: boolean): number {
  const { ms, msPerStep, coldMs } = TIMEOUT;
  return isCold || patch === undefined ? coldMs : ms + msPerStep * stepsMax;
}
