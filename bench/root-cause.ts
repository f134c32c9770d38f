/**
 * How small does a failure become, how fast, and do the suspects hold the mistake? The suspects of a target
 * are put in order by weights that were fitted to the mistakes of the other targets alone. The weights that
 * all mistakes give are printed too, for `src/rca/blame/weights.ts`.
 */
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { execaNode } from 'execa';
import { sizeOf } from '../src/text/shrink.ts';
import { type Bench, median, type Row } from './main.ts';
import { allMistakes, type Mistake } from './root-cause/bugs.ts';
import { BLAME_S, type Case, SHRINK_S } from './root-cause/cases.ts';
import { fitted, rankOf } from './root-cause/fit.ts';

const EXTENSION = path.extname(import.meta.url);
const WORKER = new URL(`./root-cause/worker${EXTENSION}`, import.meta.url);
const MUTATE = new URL(`./root-cause/mutate${EXTENSION}`, import.meta.url);

/** In a process of their own; a mutant is in all that it loads, and in all processes that it starts. */
async function casesOf(mistakes: readonly Mistake[]): Promise<Case[]> {
  const hooks = mistakes.flatMap((each) => {
    if (each.kind !== 'mutant') return [];
    return `--import=${MUTATE}?${new URLSearchParams({ mutant: JSON.stringify(each.mutant) })}`;
  });
  const options = { nodeOptions: [...process.execArgv, ...hooks], stderr: 'inherit', ipc: true } as const;
  const { ipcOutput } = await execaNode(WORKER, [JSON.stringify(mistakes)], options);
  return ipcOutput[0] as Case[];
}

async function allCases(): Promise<Case[]> {
  const lists = allMistakes();
  const cases: Case[][] = [];
  const left = lists.entries();
  const work = async () => {
    for (const [i, mistakes] of left) cases[i] = await casesOf(mistakes);
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  return cases.flat();
}

function rowOf({ mistake, shrunk }: Case, rank: number): Row {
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
  const mutant = mistake.kind === 'mutant' ? mistake.mutant : null;
  const what = mutant ? `${mutant.place} ${mutant.mutation.what}` : `${mistake.target} ${mistake.name}`;
  return { what, figures };
}

/** Medians, and how often the suspects were right. */
function summary(what: string, rows: readonly Row[]): Row {
  const figures = Object.keys(rows[0]!.figures).map((name) => {
    const all = rows.map((row) => row.figures[name]!);
    const mean = all.reduce((sum, each) => sum + each, 0) / all.length;
    return [name, name.startsWith('is') ? mean : median(all)];
  });
  return { what: `${what}: median, or share`, figures: Object.fromEntries(figures) as Row['figures'] };
}

const bench: Bench = {
  about: `Each mistake on one core: ${SHRINK_S} s to shrink it, ${BLAME_S} s of replays to find suspects.`,
  async measure() {
    const cases = await allCases();
    const fittedWithout = (target?: string) =>
      fitted(cases.filter(({ mistake }) => mistake.target !== target).map(({ leads }) => leads));
    const targets = new Set(cases.map(({ mistake }) => mistake.target));
    const weights = new Map([...targets].map((target) => [target, fittedWithout(target)]));
    console.log('weights', fittedWithout());
    return (['planted', 'mutant'] as const).flatMap((kind) => {
      const rows = cases
        .filter(({ mistake }) => mistake.kind === kind)
        .map((each) => rowOf(each, rankOf(each.leads, weights.get(each.mistake.target)!)));
      return [...rows, summary(kind, rows)];
    });
  },
};

export default bench;
