/** How often are suspects shown, and how often is the faulty function among them? */
import path from 'node:path';
import { execaNode } from 'execa';
import type { Blame } from '../../src/rca/blame.ts';
import type { Bench, Row } from './main.ts';
import {
  BLAME_S,
  cacheNameOf,
  isCulprit,
  type KnownBug,
  mutantBugsOf,
  plantedBugsOf,
  SHRINK_S,
  TARGETS,
} from './root-cause/bugs.ts';
import type { ShrunkBug } from './root-cause/shrunk-bug.ts';
import { cached, selected, summaryOf } from './shared/resumable.ts';

const EXTENSION = path.extname(import.meta.url);
const SHRINK_WORKER = new URL(`./root-cause/shrink-worker${EXTENSION}`, import.meta.url);
const BLAME_WORKER = new URL(`./root-cause/blame-worker${EXTENSION}`, import.meta.url);
const MUTATE = new URL(`./root-cause/mutate${EXTENSION}`, import.meta.url);

/**
 * The first bugs of each kind and target are for tuning (`BENCH_TUNING=1`), and only the rest are measured.
 */
const TUNING_CASES = 7;

function casesOf(bugs: readonly KnownBug[]): KnownBug[] {
  return process.env.BENCH_TUNING === '1' ? bugs.slice(0, TUNING_CASES) : bugs.slice(TUNING_CASES);
}

/** A mutant is applied by a loader hook. */
async function inWorker<T>(worker: URL, bug: KnownBug, ipcInput: object = {}): Promise<T> {
  const hooks =
    bug.kind === 'mutant'
      ? [`--import=${MUTATE}?${new URLSearchParams({ mutant: JSON.stringify(bug.mutant) })}`]
      : [];
  const options = { nodeOptions: [...process.execArgv, ...hooks], stderr: 'inherit', ipcInput } as const;
  return (await execaNode(worker, [JSON.stringify(bug)], options)).ipcOutput[0] as T;
}

export async function rowOf(bug: KnownBug): Promise<Row> {
  const name = cacheNameOf(bug);
  const shrunk = await cached(`${name}.shrunk`, () => inWorker<ShrunkBug>(SHRINK_WORKER, bug));
  const { reason, suspects } = await cached(`${name}.blame`, () =>
    inWorker<Blame>(BLAME_WORKER, bug, shrunk),
  );
  const what = bug.kind === 'mutant' ? bug.mutant.place : `${bug.target} ${bug.name}`;
  const isRight = Number(suspects.some(({ site }) => isCulprit(site.within, bug)));
  return {
    what: reason === null ? what : `${what} (${reason})`,
    figures: { ...shrunk.figures, isShown: Number(reason === null), isRight },
  };
}

const bench: Bench = {
  about: `Each bug on one core: ${SHRINK_S} CPU-seconds to shrink it, ${BLAME_S} to find suspects.`,
  async measure() {
    const rows: Record<KnownBug['kind'], Row[]> = { planted: [], mutant: [] };
    const groups = [mutantBugsOf, plantedBugsOf].flatMap((bugsOf) => TARGETS.map(bugsOf).map(casesOf));
    for (const bug of selected(groups)) rows[bug.kind].push(await rowOf(bug));
    return Object.entries(rows).flatMap(([kind, all]) =>
      all.length === 0 ? [] : [...all, summaryOf(kind, all)],
    );
  },
};

export default bench;
