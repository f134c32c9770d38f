/**
 * Runs mechanical mutants. A whole sample is compiled into one copy of the target, behind a switch (mutant
 * schemata: Untch, Offutt and Harrold, ISSTA 1993), so that a warm process can try one after another. A soak
 * of the correct target shows which seeds reach each mutant, and only those are run again.
 */
import { rmSync } from 'node:fs';
import path from 'node:path';
import { Catalog } from '../src/catalog.ts';
import type { Scenario } from '../src/core/scenario.ts';
import { WorkerPool } from '../src/engine/pool/worker-pool.ts';
import { ALL, swarm } from '../src/engine/seeds/swarm.ts';
import { SHORT_RUN } from './faultline.ts';
import { type Mutant, projectWith } from './sample.ts';
import type { MutantJob, MutantOutcome } from './worker.ts';

/** The seeds of that soak, and how many of those that reach a mutant it must survive. */
export const SOAKED_SEEDS = 50;
export const TRIED_SEEDS = 16;
/** A mutant hangs if a seed takes this many times as long as the slowest correct one, and this long. */
const HANG = 8;
const HANG_MS_MIN = 20_000;
const CORRECT_MS_MAX = 300_000;

export interface MutantResult extends Pick<Mutant, 'id' | 'place' | 'line'> {
  readonly target: string;
  readonly what: string;
  /** What killed it: a checker, `crash`, `hang`, or the verdict `unknown`. Null if it survived. */
  readonly noticedBy: string | null;
  /** False if every run had the same trace hash as without the mutation. */
  readonly changesRuns: boolean;
  /** False if no seed executes the mutated code. */
  readonly isReached: boolean;
}

export interface Sampling {
  readonly target: string;
  readonly mutants: readonly Mutant[];
  readonly jobs: number;
  readonly signal: AbortSignal;
  onResult(result: MutantResult): void;
}

type Pool = WorkerPool<MutantJob, MutantOutcome>;
type Seed = MutantOutcome & { readonly scenario: Scenario };

export async function tryMutants({ target, mutants, jobs, signal, onResult }: Sampling): Promise<void> {
  const project = projectWith(mutants);
  let hangMs = HANG_MS_MIN;
  const newPool = () => poolIn(project, jobs, ({ mutant }) => (mutant === null ? CORRECT_MS_MAX : hangMs));
  const warm = newPool();
  try {
    const seeds = await soaked(target, warm);
    hangMs = Math.max(hangMs, ...seeds.map(({ wallMs }) => HANG * wallMs));
    for (const [number, { id, place, line, mutation }] of mutants.entries()) {
      if (signal.aborted) return;
      // Code that runs when the target is loaded needs a process that has not loaded it yet.
      const isAtLoad = seeds.some(({ atLoad }) => number in atLoad);
      const reaching = isAtLoad ? seeds : seeds.filter(({ passed }) => number in passed);
      const pool = isAtLoad ? newPool() : warm;
      const end = await tried(number, likeliest(reaching, number), pool).finally(
        () => isAtLoad && pool.close(),
      );
      onResult({ target, id, place, what: mutation.what, line, ...end, isReached: reaching.length > 0 });
    }
  } finally {
    warm.close();
    rmSync(project, { recursive: true, force: true });
  }
}

function poolIn(project: string, size: number, limitMs: (job: MutantJob) => number): Pool {
  const outcomeFor = async (_: MutantJob, how: string): Promise<MutantOutcome> => {
    return {
      failure: how === 'SIGKILL' ? 'hang' : 'crash',
      traceHash: null,
      passed: {},
      atLoad: {},
      wallMs: 0,
    };
  };
  return new WorkerPool({
    module: path.join(project, 'dist/mutants/worker.js'),
    size,
    purpose: 'runs mutants',
    timeoutMs: limitMs,
    onCrash: outcomeFor,
  });
}

/** The seeds that are valid without any mutant. Each workload also runs once without faults. */
async function soaked(target: string, pool: Pool): Promise<Seed[]> {
  const catalog = new Catalog();
  const jobs: MutantJob[] = [];
  for (let seed = 0; seed < SOAKED_SEEDS; seed++)
    jobs.push({
      scenario: await swarm({ target, workload: ALL, ...SHORT_RUN }, seed, catalog),
      mutant: null,
    });
  for (const workload of new Set(jobs.map(({ scenario }) => scenario.workload)))
    jobs.push({
      scenario: await swarm({ target, workload, nemeses: [], ...SHORT_RUN }, 0, catalog),
      mutant: null,
    });
  const seeds: Seed[] = [];
  await pool.run({
    jobs,
    inOrder: (outcome, { scenario }) => seeds.push({ ...outcome, scenario }) === jobs.length,
  });
  const bad = seeds.find(({ failure }) => failure !== null && failure !== 'unknown');
  if (bad !== undefined)
    throw new Error(
      `seed ${bad.scenario.seed} of ${target} fails without a mutant (${bad.failure}); fix that first`,
    );
  return seeds.filter(({ failure }) => failure === null);
}

/**
 * Interleaves the workloads. Each starts with its fault-free run, where nothing excuses a timeout, and
 * continues with the seeds that execute the mutated code most often.
 */
function likeliest(seeds: readonly Seed[], mutant: number): Seed[] {
  const isFaultFree = ({ scenario }: Seed) => Number(scenario.nemeses.length === 0);
  const passes = ({ passed }: Seed) => passed[mutant] ?? 0;
  const sorted = seeds.toSorted((a, b) => isFaultFree(b) - isFaultFree(a) || passes(b) - passes(a));
  const turnOf = (seed: Seed) =>
    sorted.filter(({ scenario }) => scenario.workload === seed.scenario.workload).indexOf(seed);
  return sorted.toSorted((a, b) => turnOf(a) - turnOf(b)).slice(0, TRIED_SEEDS);
}

async function tried(
  mutant: number,
  seeds: readonly Seed[],
  pool: Pool,
): Promise<Pick<MutantResult, 'noticedBy' | 'changesRuns'>> {
  const outcomes: MutantOutcome[] = [];
  await pool.run({
    jobs: seeds.map(({ scenario }) => ({ scenario, mutant })),
    inOrder(outcome) {
      outcomes.push(outcome);
      return outcome.failure !== null;
    },
  });
  return {
    noticedBy: outcomes.at(-1)?.failure ?? null,
    changesRuns: outcomes.some(({ traceHash }, i) => traceHash !== seeds[i]!.traceHash),
  };
}
