/**
 * How small does a failure become, how fast, and do the suspects hold what was planted? The suspects of a
 * target are put in order by weights that were fitted to the bugs of the other targets alone. At the end come
 * the weights that all bugs give, for `src/rca/blame/weights.ts`.
 */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { sizeOf } from '../src/cli/shrink-text.ts';
import { WorkerPool } from '../src/cli/worker-pool.ts';
import { type Bench, median, type Row } from './main.ts';
import { BLAME_S, type Case, type Planted, SHRINK_S } from './root-cause/cases.ts';
import { fitted, rankOf } from './root-cause/fit.ts';

/** Knows every planted bug, and the seed that shows it. */
const RESULTS = new URL('../../mutants/results.json', import.meta.url);

/** A list for each target. */
async function allCases(): Promise<Case[][]> {
  const { planted } = JSON.parse(readFileSync(RESULTS, 'utf8')) as { readonly planted: readonly Planted[] };
  const targets = [...new Set(planted.map(({ target }) => target))].sort();
  const pool = new WorkerPool<readonly Planted[], Case[]>({
    module: fileURLToPath(new URL(`./root-cause/worker${path.extname(import.meta.url)}`, import.meta.url)),
    size: availableParallelism(),
    complain: async (bugs, how) =>
      new Error(`the process for the bugs of ${bugs?.[0]?.target} died (${how})`),
  });
  const cases: Case[][] = [];
  const orders = targets.map((name) => planted.filter(({ target }) => target === name));
  await pool.run({ orders, take: (own) => cases.push(own) === orders.length }).finally(() => pool.end());
  return cases;
}

function rowOf({ target, bug, shrunk }: Case, rank: number): Row {
  const { faults, operations, nodes } = sizeOf(shrunk.smallest, shrunk.pairs);
  const before = sizeOf(shrunk.original, shrunk.pairs);
  const figures = {
    faults,
    operations,
    nodes,
    faultsBefore: before.faults,
    operationsBefore: before.operations,
    replays: shrunk.runs,
    seconds: shrunk.wallMs / 1000,
    isMinimal: Number(shrunk.isMinimal),
    isFalseAlarm: Number(shrunk.failsWithoutBug),
    rank: rank === 0 ? Number.POSITIVE_INFINITY : rank,
    isFirst: Number(rank === 1),
    isAmongThree: Number(rank >= 1 && rank <= 3),
  };
  return { what: `${target} ${bug}`, figures };
}

/** The last row: medians, and how often the suspects were right. */
function summary(rows: readonly Row[]): Row {
  const figures = Object.keys(rows[0]!.figures).map((name) => {
    const all = rows.map((row) => row.figures[name]!);
    const mean = all.reduce((sum, each) => sum + each, 0) / all.length;
    return [name, name.startsWith('is') ? mean : median(all)];
  });
  return { what: 'median, or share', figures: Object.fromEntries(figures) as Row['figures'] };
}

const bench: Bench = {
  about: `Each planted bug on one core: ${SHRINK_S} s to shrink it, ${BLAME_S} s to find suspects.`,
  async measure() {
    const byTarget = await allCases();
    const fittedTo = (some: readonly Case[][]) => fitted(some.flat().map(({ leads }) => leads));
    const rows = byTarget.flatMap((own) => {
      const weights = fittedTo(byTarget.filter((other) => other !== own));
      return own.map((each) => rowOf(each, rankOf(each.leads, weights)));
    });
    console.log('weights', fittedTo(byTarget));
    return [...rows, summary(rows)];
  },
};

export default bench;
