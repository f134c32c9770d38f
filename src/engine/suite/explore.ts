/**
 * Runs the seeds of a suite within its budget: simulated ones in worker processes, and real ones in this
 * process, never both at once. Each result is on disk before the next one counts, and no seed that has a
 * final result is ever retried.
 */
import { messageOf } from '../../core/errors.ts';
import type { Context, SeedTracker } from '../context.ts';
import type { OverlapLimit } from '../seeds/overlapping-seeds.ts';
import { type Execution, runSeeds, type SeedJob, type SeedOutcome } from '../seeds/seed-loop.ts';
import { TimeBudget } from '../time-budget.ts';
import { resultsIn } from './cell-outcome.ts';
import { CellSearches } from './cell-searches.ts';
import { CodeSites } from './coverage.ts';
import { isInvalid, symptomOfLine } from './failure-kind.ts';
import { KNOWN_SEEDS_MAX, type KnownFailures } from './known.ts';
import { hasEnded, type SuiteStore } from './suite-store.ts';
import {
  type Cell,
  inputOf,
  isError,
  isUnconfirmed,
  keyOf,
  lineOf,
  needsRetry,
  retryOf,
  type Unit,
  type UnitLine,
  unitsOf,
} from './unit.ts';

type UnitJob = SeedJob & { readonly unit: Unit };

export interface Exploration {
  readonly cells: readonly Cell[];
  readonly store: SuiteStore;
  readonly jobs: number;
  /** For the real seeds. */
  readonly overlap: OverlapLimit;
  readonly failFast: boolean;
  readonly known: KnownFailures;
  /** Null: until all seeds are done. */
  readonly budgetS: number | null;
  /** Called when a seed with an unexpected failure has been stored. */
  onFailure(): void;
}

/** The simulated cells, or the real ones. */
interface Group {
  readonly cells: readonly Cell[];
  readonly execution: Execution;
}

/** Resolves to false if an interrupt has cut the seeds short. Throws if a result cannot be stored. */
export async function explore(request: Exploration, context: Context): Promise<boolean> {
  const { cells, store, jobs, overlap, budgetS } = request;
  const simulatedCells = await simulatedAmong(cells, context);
  const simulated: Group = {
    cells: simulatedCells,
    execution: { kind: 'parallel', workers: jobs, ordered: false },
  };
  const recording = { runsDir: store.runsDir, report: true };
  const real: Group = {
    cells: cells.filter((cell) => !simulatedCells.includes(cell)),
    execution:
      overlap.seedsMax > 1
        ? { kind: 'overlapping', recording, ...overlap }
        : { kind: 'recorded', recording, isSeries: true },
  };
  const isOver = hasEnded(store.dir);
  const simulatedMs = usedMs(simulated, store) / jobs;
  const totalMs = (budgetS ?? Infinity) * 1000;
  const budgetMs = Math.max(0, totalMs - simulatedMs - usedMs(real, store));
  const tracker = context.observer.trackSeeds({
    seeds: remainingSeeds(request),
    budgetMs: budgetS === null ? null : budgetMs,
  });
  const searches = await CellSearches.of(cells, context.catalog, new TimeBudget(budgetMs, context));
  const explorer = new Explorer(request, { tracker, searches }, context);
  try {
    // They had their turn within the budget. Without them, the suite could never become valid.
    for (const group of [simulated, real]) await explorer.retry(group);
    if (isOver) return true;
    const end = context.clock.timeout(budgetMs);
    const share = shareOf(simulated, real);
    await explorer.run(
      simulated,
      'all',
      context.clock.timeout(Math.min(budgetMs, share * totalMs - simulatedMs)),
    );
    // The verdict depends on the required seeds, so they come before those that only fill the budget.
    if (real.cells.length > 0)
      for (const seeds of ['required', 'all'] as const)
        for (const group of [real, simulated]) await explorer.run(group, seeds, end);
    // After the budget, only the seeds that have failed are still running.
    const hasFailure = store.lines.some((line) => isInvalid(line) || isUnconfirmed(line));
    return !context.signal.aborted || (end.aborted && hasFailure);
  } finally {
    tracker.end();
  }
}

class Explorer {
  readonly #request: Exploration;
  readonly #tracker: SeedTracker;
  readonly #context: Context;
  readonly #cells: ReadonlyMap<string, Cell>;
  readonly #searches: CellSearches;
  readonly #done = new Set<string>();
  /** The cells that have a result, and those that a failure has ended. */
  readonly #started = new Set<string>();
  readonly #failed = new Set<string>();
  readonly #invalidCounts = new Map<string, number>();
  /** The real units that run again at once, with other faults. */
  readonly #replaced: Unit[] = [];
  readonly #sites: CodeSites;
  #hasUnknownFailure = false;

  constructor(
    request: Exploration,
    { tracker, searches }: { readonly tracker: SeedTracker; readonly searches: CellSearches },
    context: Context,
  ) {
    this.#searches = searches;
    this.#request = request;
    this.#tracker = tracker;
    this.#context = context;
    this.#cells = new Map(request.cells.map((cell) => [cell.id, cell]));
    this.#sites = new CodeSites(resultsIn(request.store.lines));
    for (const line of request.store.lines) this.#learn(line);
  }

  /** Runs the seeds again that an earlier attempt could not finish, with the scenarios that they had. */
  async retry(group: Group): Promise<void> {
    const { lines } = this.#request.store;
    const units = lines.filter(needsRetry).flatMap((line) => {
      const work = group.cells.find(({ id }) => id === line.cell)?.work;
      return work === undefined || this.#failed.has(line.cell) ? [] : [retryOf(line, work, lines)];
    });
    if (units.length > 0) await this.#runUnits(group, units, this.#context.clock.timeout(Infinity));
  }

  /** `required`: the fixed numbers of seeds, and one seed of every other cell. */
  async run(group: Group, seeds: 'required' | 'all', deadline: AbortSignal): Promise<void> {
    const isOver = (id: string) =>
      this.#failed.has(id) ||
      (seeds === 'required' && this.#cells.get(id)!.seeds === null && this.#started.has(id));
    const isDone = (cell: string, place: number) => this.#done.has(keyOf(cell, place));
    const units = () =>
      unitsOf({ cells: group.cells, shard: this.#request.store.head.shard, isDone, isOver });
    if (units().next().done !== true) await this.#runUnits(group, units(), deadline);
  }

  /** Lazy, so that each seed is chosen in the light of all results so far. */
  *#jobsOf(units: Iterable<Unit>): Generator<UnitJob> {
    for (const first of units)
      for (let unit: Unit | undefined = first; unit !== undefined; unit = this.#replaced.shift())
        yield { unit, spec: this.#searches.specOf(unit), coverage: this.#searches.learns(unit) };
  }

  async #runUnits(group: Group, units: Iterable<Unit>, deadline: AbortSignal): Promise<void> {
    const { store, failFast, onFailure } = this.#request;
    const { signal, observer } = this.#context;
    const mustStop = () => signal.aborted || (failFast && this.#hasUnknownFailure);
    if (mustStop()) return;
    const onOutcome = (outcome: SeedOutcome, { unit, spec }: UnitJob) => {
      if ('error' in outcome && this.#searches.replace(unit, outcome.error, spec)) {
        observer.note(`faultline: ${unit.cell} continues without some faults: ${messageOf(outcome.error)}`);
        this.#replaced.push(unit);
        return mustStop();
      }
      const line = lineOf(unit, spec, outcome);
      // A seed that the user cut short is left to `--resume`.
      const isCutShort = isError(line) || (line.valid === 'unknown' && !isUnconfirmed(line));
      if (signal.aborted && isCutShort) return true;
      const sites = this.#sites.newsIn(('result' in outcome && outcome.result.coverage?.code) || []);
      store.add(sites.length === 0 ? line : { ...line, sites });
      this.#searches.learn(unit, spec, outcome);
      this.#learn(line);
      if (isInvalid(line) && this.#hasUnknownFailure) onFailure();
      return mustStop();
    };
    const [jobs, { execution }] = [this.#jobsOf(units), group];
    await runSeeds({ jobs, execution, deadline, tracker: this.#tracker, onOutcome }, this.#context);
    // An overlapping seed may be rejected after the last unit has started.
    if (this.#replaced.length > 0) await this.#runUnits(group, this.#replaced.splice(0), deadline);
  }

  #learn(line: UnitLine): void {
    this.#done.add(keyOf(line.cell, line.place));
    this.#started.add(line.cell);
    if (!isInvalid(line)) return;
    const count = (this.#invalidCounts.get(line.cell) ?? 0) + 1;
    this.#invalidCounts.set(line.cell, count);
    // A real run is not shrunk, so nothing would tell a known failure from another one.
    const mayBeKnown = line.run === undefined && this.#request.known.mayInclude(symptomOfLine(line));
    this.#hasUnknownFailure ||= !mayBeKnown;
    if (!mayBeKnown || count >= KNOWN_SEEDS_MAX) this.#failed.add(line.cell);
  }
}

/** The budget is divided by the number of cells. Regressions, which are single runs, count as one at most. */
function shareOf(simulated: Group, real: Group): number {
  const count = Math.max(1, simulated.cells.filter(({ isRegression }) => !isRegression).length);
  return count / (count + real.cells.length);
}

export async function simulatedAmong(cells: readonly Cell[], { catalog }: Context): Promise<Cell[]> {
  const deployments = await Promise.all(cells.map((cell) => catalog.find('deployment', inputOf(cell).on!)));
  return cells.filter((_, i) => deployments[i]!.plugin.deterministic === true);
}

/** A resumed suite has used part of its budget. */
function usedMs({ cells }: Group, { lines }: SuiteStore): number {
  const ids = new Set(cells.map(({ id }) => id));
  const own = lines.filter((line) => ids.has(line.cell));
  return own.reduce((sum, line) => sum + (isError(line) ? 0 : (line.sharedMs ?? line.wallMs)), 0);
}

function remainingSeeds({ cells, store }: Exploration): number | null {
  if (store.head.shard !== null || cells.some(({ seeds }) => seeds === null)) return null;
  return (
    cells.reduce((sum, cell) => sum + cell.seeds!, 0) - store.lines.filter((line) => !needsRetry(line)).length
  );
}
