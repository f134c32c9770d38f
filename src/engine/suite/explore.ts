/**
 * Runs the seeds of a suite within its budget: simulated ones in worker processes, then real ones, one at a
 * time. Each result is on disk before the next one counts, and no seed is ever retried.
 */
import { DEFAULTS } from '../../run/resolve.ts';
import type { Context } from '../context.ts';
import { type Execution, runSeeds, type SeedJob, type SeedOutcome } from '../seeds/seed-loop.ts';
import { isInvalid } from './failure-kind.ts';
import { Guide } from './guide.ts';
import type { SuiteStore } from './suite-store.ts';
import { type Cell, keyOf, lineOf, specOf, type Unit, unitsOf } from './unit.ts';

type UnitJob = SeedJob & { readonly unit: Unit };

export interface Exploration {
  readonly cells: readonly Cell[];
  readonly store: SuiteStore;
  readonly jobs: number;
  readonly failFast: boolean;
  /** Null: until all seeds are done. */
  readonly budgetS: number | null;
}

/** Throws if a result cannot be stored. */
export async function explore(request: Exploration, context: Context): Promise<void> {
  const { cells, store, jobs, failFast } = request;
  const { shard } = store.head;
  const done = new Set(store.lines.map(({ cell, place }) => keyOf(cell, place)));
  const failed = new Set(store.lines.filter(isInvalid).map(({ cell }) => cell));
  const mustStop = () => failFast && failed.size > 0;
  const guide = new Guide();
  for (const line of store.lines) guide.learn(line);
  const byId = new Map(cells.map((cell) => [cell.id, cell]));

  /** Lazy, so that each job is guided by all results so far. */
  function* jobsOf(group: readonly Cell[], isSimulated: boolean): Generator<UnitJob> {
    const isDone = (cell: string, place: number) => done.has(keyOf(cell, place));
    for (const next of unitsOf({ cells: group, shard, isDone, isOver: (cell) => failed.has(cell) })) {
      const cell = byId.get(next.cell)!;
      const unit = guide.guided(next, cell);
      yield { unit, spec: specOf(unit, isSimulated && cell.seeds === null), coverage: 'input' in unit.work };
    }
  }

  const budgetMs = remainingBudgetMs(request);
  const deadline = new AbortController();
  const timer = budgetMs === null ? undefined : setTimeout(() => deadline.abort(), budgetMs);
  const tracker = context.observer.trackSeeds({ seeds: remainingSeeds(request), budgetMs });
  const run = async (group: readonly Cell[], execution: Execution) => {
    if (group.length === 0 || mustStop()) return;
    const onOutcome = (outcome: SeedOutcome, job: UnitJob) => {
      const line = lineOf(job.unit, outcome);
      store.add(line);
      guide.learn(line);
      if (isInvalid(line)) failed.add(line.cell);
      return mustStop();
    };
    await runSeeds(
      {
        jobs: jobsOf(group, execution.kind === 'parallel'),
        execution,
        deadline: deadline.signal,
        tracker,
        onOutcome,
      },
      context,
    );
  };
  try {
    const simulated = await simulatedAmong(cells, context);
    await run(simulated, { kind: 'parallel', workers: jobs, ordered: false });
    const real = cells.filter((cell) => !simulated.includes(cell));
    await run(real, { kind: 'recorded', recording: { runsDir: store.runsDir, report: true } });
  } finally {
    clearTimeout(timer);
    tracker.end();
  }
}

async function simulatedAmong(cells: readonly Cell[], { catalog }: Context): Promise<Cell[]> {
  const onOf = ({ work }: Cell) => ('scenario' in work ? work.scenario.on : (work.input.on ?? DEFAULTS.on));
  const deployments = await Promise.all(cells.map((cell) => catalog.find('deployment', onOf(cell))));
  return cells.filter((_, i) => deployments[i]!.plugin.deterministic === true);
}

/** A resumed suite has used part of its budget. */
function remainingBudgetMs({ store, jobs, budgetS }: Exploration): number | null {
  const usedMs = store.lines.reduce((sum, line) => sum + ('wallMs' in line ? line.wallMs : 0), 0) / jobs;
  return budgetS === null ? null : Math.max(0, budgetS * 1000 - usedMs);
}

function remainingSeeds({ cells, store }: Exploration): number | null {
  if (store.head.shard !== null || cells.some(({ seeds }) => seeds === null)) return null;
  return cells.reduce((sum, cell) => sum + cell.seeds!, 0) - store.lines.length;
}
