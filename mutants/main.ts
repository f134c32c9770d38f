/**
 * `npm run mutants`: measures how well the checkers detect bugs. It runs every planted bug, then mechanical
 * mutants, then seeds of the correct targets until the time is up. Results are stored in
 * `mutants/results.json` and not repeated, so a later run resumes.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { Catalog } from '../src/catalog.ts';
import { unknownName } from '../src/core/nearest.ts';
import { DIST } from './faultline.ts';
import { tryMutants } from './mechanical.ts';
import { pageOf, type Results } from './page.ts';
import { plantedBugs, tryBug, tryCorrect, tryReplay } from './planted.ts';
import { sampleOf } from './sample.ts';

const FILE = path.join(DIST, '../mutants/results.json');
const PAGE = path.join(DIST, '../.cache/mutation-score.md');
const USAGE =
  'usage: npm run mutants -- [--minutes N] [--only TARGET] [--part NAME] [--sample N] [--seeds N]';
/** Seeds of a correct target per batch. */
const SLICE = 50;
const REPLAY_SLICE = 20;
const REPLAYED_EVERY = 10;
const MINUTES = 60;
const SAMPLE = 20;
const SEEDS = 1000;
const PARTS = ['planted', 'mutants', 'replays', 'correct'] as const;

class Mutants {
  #results: Results = existsSync(FILE)
    ? (JSON.parse(readFileSync(FILE, 'utf8')) as Results)
    : { planted: [], correct: [], replays: [], mutants: [], reasons: {} };

  get results(): Results {
    return this.#results;
  }

  /** Stores results at once, so that an interrupted run loses nothing. */
  keep(more: Partial<Results>): void {
    this.#results = { ...this.#results, ...more };
    writeFileSync(FILE, `${JSON.stringify(this.#results, null, 2)}\n`);
    mkdirSync(path.dirname(PAGE), { recursive: true });
    writeFileSync(PAGE, pageOf(this.#results));
  }
}

interface Options {
  readonly minutes: number;
  readonly sample: number;
  readonly seeds: number;
  readonly targets: readonly string[];
  readonly parts: readonly string[];
}

/** Returns an error message if the arguments are invalid. */
function optionsFrom(argv: readonly string[]): Options | string {
  const given = { '--minutes': MINUTES, '--sample': SAMPLE, '--seeds': SEEDS };
  const known = new Catalog().names('target');
  let targets: readonly string[] = known;
  let parts: readonly string[] = PARTS;
  for (let i = 0; i < argv.length; i += 2) {
    const [flag, value] = [argv[i]!, argv[i + 1]];
    if (flag === '--only' && value !== undefined) {
      if (!known.includes(value)) return unknownName('target', value, known);
      targets = [value];
    } else if (flag === '--part' && value !== undefined) {
      if (!PARTS.some((part) => part === value)) return unknownName('part', value, PARTS);
      parts = [value];
    } else if (flag in given && value !== undefined && Number(value) >= 0)
      given[flag as keyof typeof given] = Number(value);
    else return USAGE;
  }
  return { minutes: given['--minutes'], sample: given['--sample'], seeds: given['--seeds'], targets, parts };
}

async function main(options: Options): Promise<void> {
  const mutants = new Mutants();
  const signal = AbortSignal.timeout(options.minutes * 60_000);
  const { targets, parts, seeds } = options;
  if (parts.includes('planted')) for (const target of targets) await planted(mutants, target, signal);
  if (parts.includes('mutants'))
    for (const target of targets) await mechanical(mutants, target, { ...options, signal });
  if (parts.includes('replays'))
    for (const target of targets) await replays(mutants, target, { ...options, signal });
  if (parts.includes('correct'))
    for (let done = 0; done < seeds && !signal.aborted; done += SLICE)
      for (const target of targets) if (!signal.aborted) await correct(mutants, target);
  const { planted: bugs, correct: runs, replays: pairs } = mutants.results;
  const isClean =
    bugs.every(({ isCaught }) => isCaught) &&
    runs.every(({ alarms }) => alarms.length === 0) &&
    pairs.every(({ different }) => different.length === 0);
  process.exitCode = isClean ? 0 : 1;
}

async function planted(mutants: Mutants, target: string, signal: AbortSignal): Promise<void> {
  for (const bug of await plantedBugs(target)) {
    const isKnown = mutants.results.planted.some((each) => each.target === target && each.bug === bug.name);
    if (isKnown || signal.aborted) continue;
    const result = await tryBug(target, bug);
    console.log(
      `${target} ${bug.name}: ${result.isCaught ? 'caught' : 'NOT CAUGHT'} in ${result.seeds} seeds`,
    );
    mutants.keep({ planted: [...mutants.results.planted, result] });
  }
}

async function mechanical(
  mutants: Mutants,
  target: string,
  { sample, signal }: Options & { readonly signal: AbortSignal },
): Promise<void> {
  const known = new Set(mutants.results.mutants.map(({ id }) => id));
  const untried = sampleOf(target, sample).filter(({ id }) => !known.has(id));
  if (untried.length === 0 || signal.aborted) return;
  await tryMutants({
    target,
    mutants: untried,
    jobs: availableParallelism(),
    signal,
    onResult(result) {
      const end = result.isReached ? (result.noticedBy ?? 'SURVIVED') : 'not reached';
      console.log(`${result.place}, ${result.what}: ${end}`);
      mutants.keep({ mutants: [...mutants.results.mutants, result] });
    },
  });
}

/** A tenth of the seeds run in two processes each, and must have the same trace hash in both. */
async function replays(
  mutants: Mutants,
  target: string,
  { seeds, signal }: Options & { readonly signal: AbortSignal },
): Promise<void> {
  const own = () => mutants.results.replays.filter((each) => each.target === target);
  const done = () => own().reduce((sum, each) => sum + each.seeds, 0);
  while (done() < seeds / REPLAYED_EVERY && !signal.aborted) {
    const result = await tryReplay(target, REPLAY_SLICE, done());
    console.log(`${target}: ${result.seeds} seeds twice, ${result.different.length} different`);
    mutants.keep({ replays: [...mutants.results.replays, result] });
  }
}

async function correct(mutants: Mutants, target: string): Promise<void> {
  const { correct: runs } = mutants.results;
  const own = runs.filter((each) => each.target === target);
  const firstSeed = own.reduce((end, each) => Math.max(end, each.firstSeed + each.seeds), 0);
  const result = await tryCorrect(target, SLICE, firstSeed);
  console.log(`${target}: ${result.seeds} seeds from ${firstSeed}, ${result.alarms.length} invalid`);
  mutants.keep({ correct: [...runs, result] });
}

const options = optionsFrom(process.argv.slice(2));
if (typeof options === 'string') {
  console.error(options);
  process.exitCode = 254;
} else await main(options);
