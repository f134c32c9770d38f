/**
 * Makes the runs of a suite: simulated ones in several processes, real ones after them, one at a time. Each
 * result is on the disk before the next one counts, and nothing is ever tried a second time.
 */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Catalog } from '../../catalog.ts';
import { FaultlineError } from '../../core/errors.ts';
import type { Session } from '../command.ts';
import { recordedRun } from '../recorded-run.ts';
import { seedResult } from '../soaked.ts';
import { WorkerPool } from '../worker-pool.ts';
import type { Cell } from './cells.ts';
import { isInvalid } from './failure-kind.ts';
import { Guide } from './guide.ts';
import type { Shard } from './shard.ts';
import type { SuiteStore } from './suite-store.ts';
import {
  keptOf,
  keyOf,
  scenarioOf,
  troubleOf,
  type UnitLine,
  type UnitOrder,
  type UnitResult,
  type UnitTrouble,
  unitsOf,
} from './unit.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const MODULE = fileURLToPath(new URL(`./suite-worker${EXTENSION}`, import.meta.url));
/** A simulated seed takes seconds. One that takes so long hangs, and holds up all others. */
const SEED_LIMIT_MS = 300_000;

export interface Exploration {
  readonly cells: readonly Cell[];
  readonly shard: Shard | null;
  readonly store: SuiteStore;
  readonly jobs: number;
  readonly failFast: boolean;
  /** Ends it early: time is up, or the user has had enough. */
  readonly signal: AbortSignal;
  readonly session: Session;
  readonly catalog: Catalog;
  onLine(line: UnitLine): void;
}

export async function explore(order: Exploration): Promise<void> {
  const { cells, shard, store, failFast } = order;
  const done = new Set(store.lines.map(({ cell, place }) => keyOf(cell, place)));
  const over = new Set(store.lines.filter(isInvalid).map(({ cell }) => cell));
  const isEnough = () => failFast && over.size > 0;
  const rest = { shard, isDone: (cell: string, place: number) => done.has(keyOf(cell, place)) };
  const guide = new Guide();
  for (const line of store.lines) guide.learn(line);
  const keep = (line: UnitLine) => {
    store.add(line);
    guide.learn(line);
    order.onLine(line);
    if (isInvalid(line)) over.add(line.cell);
    return isEnough();
  };
  if (isEnough()) return;
  const isOver = (cell: string) => over.has(cell);
  const [simulated, real] = [cells.filter(isSimulated), cells.filter((cell) => !isSimulated(cell))];
  const byId = new Map(cells.map((cell) => [cell.id, cell]));
  const units = unitsOf({ ...rest, cells: simulated, isOver });
  await inProcesses(guidedBy(guide, units, byId), keep, order);
  for (const unit of unitsOf({ ...rest, cells: real, isOver })) {
    if (order.signal.aborted || isEnough()) return;
    keep(await forReal(unit, order));
  }
}

/** Each order is made up when it is needed, with all that is known by then. */
function* guidedBy(
  guide: Guide,
  units: Iterable<UnitOrder>,
  cells: ReadonlyMap<string, Cell>,
): Generator<UnitOrder> {
  for (const unit of units) yield guide.guided(unit, cells.get(unit.cell)!);
}

function isSimulated({ work }: Cell): boolean {
  return 'scenario' in work || (work.input.on ?? 'sim') === 'sim';
}

/** Resolves when all is done, or enough. Throws where a result could not be kept. */
async function inProcesses(
  units: Iterable<UnitOrder>,
  keep: (line: UnitLine) => boolean,
  { jobs, signal, catalog }: Exploration,
): Promise<void> {
  const broken = new AbortController();
  let trouble: { readonly thrown: unknown } | null = null;
  const pool = new WorkerPool<UnitOrder, UnitResult | UnitTrouble>({
    module: MODULE,
    size: jobs,
    patience: {
      limitMs: () => SEED_LIMIT_MS,
      answerFor: (order, how) => troubleOf(`the process that ran it ended (${how})`, order, catalog),
    },
    async complain(_, how) {
      return new FaultlineError('worker-died', `a process of the suite died at its start (${how})`);
    },
  });
  try {
    await pool.run({
      orders: units,
      signal: AbortSignal.any([signal, broken.signal]),
      take: () => false,
      onAnswer(answer, { cell, place }) {
        if (trouble !== null) return;
        try {
          if (keep({ cell, place, ...answer })) broken.abort();
        } catch (thrown) {
          trouble = { thrown };
          broken.abort();
        }
      },
    });
  } finally {
    pool.end();
  }
  if (trouble !== null) throw (trouble as { readonly thrown: unknown }).thrown;
}

/** What happened for real cannot be had again, so all of it is stored. */
async function forReal(unit: UnitOrder, { store, session, catalog }: Exploration): Promise<UnitLine> {
  const { cell, place } = unit;
  const begunMs = performance.now();
  try {
    const scenario = await scenarioOf(unit, catalog);
    const run = await recordedRun({ scenario, catalog, session, runsDir: store.runsDir, report: true });
    const kept = keptOf(seedResult(run), performance.now() - begunMs);
    return { cell, place, ...kept, run: path.basename(run.dir) };
  } catch (thrown) {
    return { cell, place, ...(await troubleOf(thrown, unit, catalog)) };
  }
}
