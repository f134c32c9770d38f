/**
 * `npm run mutants`: how many bugs does a soak find that knows nothing about them? Each planted bug or mutant
 * gets `soak TARGET --workload all` with default options and a fixed CPU budget, once with the target's
 * invariants and once without. Results are stored as they come, so an interrupted benchmark resumes.
 * docs/reference/benchmarks.md has the method.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Catalog } from '../../src/catalog.ts';
import { BadInputError, messageOf } from '../../src/core/errors.ts';
import { unknownName } from '../../src/core/nearest.ts';
import { WorkerPool } from '../../src/engine/pool/worker-pool.ts';
import { SEARCHES } from '../../src/engine/soak.ts';
import { DIST, PROJECT } from '../paths.ts';
import { recordSeeds } from './planted.ts';
import { projectWith } from './sample.ts';
import { HALVES, mutantSubjects, plantedSubjects, type Subject } from './subjects.ts';
import { isFound, summaryLines } from './summary.ts';
import type { Hunt, HuntResult } from './worker.ts';

const USAGE = `usage: npm run mutants -- [options]
  --half NAME        tuning or held-out (default: tuning); never tune on the other one
  --mutants N        N mechanical mutants per target, instead of the planted bugs
  --skip N           leave out the first N mutants of each target, to get a sample that nobody has read
  --only TARGETS     a comma-separated list (default: all)
  --budget S         CPU seconds for each (default: 60)
  --search NAME      guided or random (default: guided)
  --invariants MODE  on, off (history checkers alone) or both (default: both)
  --first-seed N     (default: 0)
  --release DIR      a built checkout of 0.1.0; only mutants that it has too are sampled
  --measure-release  measure that checkout instead of this one
  --minutes N        start nothing new after N minutes of CPU time; run again to resume
  --results FILE     (default: .cache/mutants.json); delete it after changing the code
  --record-seeds     instead, soak each planted bug with its own options and update planted-seeds.json`;

/** Model-labelled: why a mutant behaves as the original does, by its id. */
const EQUIVALENT_MUTANTS = path.join(PROJECT, 'tools/mutation/equivalent-mutants.json');

/** A mutant whose event loop is blocked for this long hangs. */
const SILENCE_MS = 45_000;

function oneOf<T extends string>(what: string, given: string, known: readonly T[]): T {
  if (known.includes(given as T)) return given as T;
  throw new BadInputError('unknown-name', unknownName(what, given, known));
}

function numberOf(option: string, text: string): number {
  if (text !== '' && Number(text) >= 0) return Number(text);
  throw new BadInputError('bad-option', `--${option} must be a number, not "${text}"`);
}

function parseOptions() {
  const text = (fallback: string) => ({ type: 'string', default: fallback }) as const;
  const targets = new Catalog().names('target');
  const { values } = parseArgs({
    options: {
      half: text('tuning'),
      mutants: text('0'),
      skip: text('0'),
      only: text(targets.join()),
      budget: text('60'),
      search: text('guided'),
      invariants: text('both'),
      'first-seed': text('0'),
      release: { type: 'string' },
      'measure-release': { type: 'boolean', default: false },
      minutes: text('Infinity'),
      results: text(path.join(PROJECT, '.cache/mutants.json')),
      'record-seeds': { type: 'boolean', default: false },
    },
  });
  const release = values.release === undefined ? null : path.resolve(values.release, 'dist');
  if (release === null ? values['measure-release'] : !existsSync(path.join(release, 'src/soak.js')))
    throw new BadInputError('bad-option', '--release must name a built checkout of 0.1.0');
  const mode = oneOf('mode of invariants', values.invariants, ['on', 'off', 'both']);
  return {
    // 0.1.0 has no invariants.
    modes: values['measure-release'] ? [false] : mode === 'both' ? [true, false] : [mode === 'on'],
    half: oneOf('half', values.half, HALVES),
    mutants: numberOf('mutants', values.mutants),
    skip: numberOf('skip', values.skip),
    targets: values.only.split(',').map((name) => oneOf('target', name, targets)),
    budgetS: numberOf('budget', values.budget),
    search: oneOf('search', values.search, SEARCHES),
    firstSeed: numberOf('first-seed', values['first-seed']),
    commonTo: release === null ? [] : [release],
    dist: values['measure-release'] ? release! : DIST,
    minutes: numberOf('minutes', values.minutes),
    file: values.results,
    recordsSeeds: values['record-seeds'],
  };
}

type Options = ReturnType<typeof parseOptions>;

interface Trial {
  readonly subject: Subject;
  readonly invariants: boolean;
}

const labelOf = (invariants: boolean) => (invariants ? 'with invariants' : 'history only');

class Benchmark {
  readonly #options: Options;
  readonly #results: Record<string, HuntResult>;
  #usedS = 0;

  constructor(options: Options) {
    this.#options = options;
    this.#results = existsSync(options.file) ? JSON.parse(readFileSync(options.file, 'utf8')) : {};
  }

  #keyOf({ subject, invariants }: Trial): string {
    const { dist, search, firstSeed } = this.#options;
    return `${dist === DIST ? search : 'release'} from seed ${firstSeed}, ${labelOf(invariants)}: ${subject.id}`;
  }

  /** Undefined unless it was found, or searched for at least the whole budget. */
  resultOf(trial: Trial): HuntResult | undefined {
    const result = this.#results[this.#keyOf(trial)];
    return result && (result.foundBy !== null || result.cpuS >= this.#options.budgetS) ? result : undefined;
  }

  async measure(subjects: readonly Subject[]): Promise<void> {
    const { search, firstSeed, budgetS, minutes, modes } = this.#options;
    const open = subjects
      .flatMap((subject) => modes.map((invariants) => ({ subject, invariants })))
      .filter((trial) => this.resultOf(trial) === undefined);
    const hasTime = () => this.#usedS < minutes * 60;
    if (open.length === 0 || !hasTime()) return;
    const mutants = [...new Set(open.flatMap(({ subject }) => subject.mutant ?? []))];
    const copy = mutants.length === 0 ? null : projectWith(mutants, this.#options.dist);
    const dist = copy === null ? this.#options.dist : path.join(copy, 'dist');
    try {
      for (const { subject, invariants } of open) {
        if (!hasTime()) break;
        const { target, bug = null } = subject;
        const mutant = subject.mutant === undefined ? null : mutants.indexOf(subject.mutant);
        await this.#hunt(subject, { dist, search, firstSeed, budgetS, target, bug, mutant, invariants });
      }
    } finally {
      if (copy !== null) rmSync(copy, { recursive: true, force: true });
    }
  }

  /** In a new process, as a user's soak is. A mutant may be in code that runs only while modules load. */
  async #hunt(subject: Subject, hunt: Hunt): Promise<void> {
    const pool = new WorkerPool<Hunt, HuntResult>({
      module: fileURLToPath(new URL('./worker.js', import.meta.url)),
      size: 1,
      purpose: 'searches for bugs',
      timeoutMs: () => SILENCE_MS,
      // The CPU time of a dead worker is unknown. It counts as the whole budget.
      ...(hunt.mutant !== null && {
        onCrash: (_, cause) => ({ foundBy: `crash: ${cause}`, cpuS: hunt.budgetS, seeds: 0 }),
      }),
    });
    try {
      await pool.run({
        jobs: [hunt],
        inOrder: (result) => {
          this.#store({ subject, invariants: hunt.invariants }, result);
          return false;
        },
      });
    } finally {
      pool.close();
    }
  }

  #store(trial: Trial, result: HuntResult): void {
    const { file, budgetS } = this.#options;
    const outcome = isFound(result, budgetS) ? result.foundBy : 'MISSED';
    const what = `${trial.subject.id}, ${labelOf(trial.invariants)}`;
    console.log(`${what}: ${outcome}, ${result.cpuS.toFixed(1)} s, ${result.seeds} seeds`);
    this.#usedS += result.cpuS;
    this.#results[this.#keyOf(trial)] = result;
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, `${JSON.stringify(this.#results, null, 2)}\n`);
  }
}

async function main(options: Options): Promise<void> {
  const { half, mutants: count, dist, budgetS } = options;
  const benchmark = new Benchmark(options);
  const subjects: Subject[] = [];
  for (const target of options.targets) {
    const own =
      count > 0 ? mutantSubjects(target, { ...options, count }) : await plantedSubjects(target, half, dist);
    await benchmark.measure(own);
    subjects.push(...own);
  }
  const reasons = JSON.parse(readFileSync(EQUIVALENT_MUTANTS, 'utf8')) as Record<string, string>;
  for (const invariants of options.modes) {
    const measured = subjects.flatMap((subject) => {
      const result = benchmark.resultOf({ subject, invariants });
      return result === undefined ? [] : [{ subject, result }];
    });
    console.log(`${labelOf(invariants)}: ${summaryLines(measured, budgetS, reasons).join('\n')}`);
    const remaining = subjects.length - measured.length;
    if (remaining > 0)
      console.log(`INCOMPLETE: ${remaining} of ${subjects.length} remain; run again to resume`);
  }
}

let options: Options | undefined;
try {
  options = parseOptions();
} catch (thrown) {
  console.error(`${messageOf(thrown)}\n${USAGE}`);
  process.exitCode = 254;
}
if (options?.recordsSeeds) {
  for (const target of options.targets) if (!(await recordSeeds(target, console.log))) process.exitCode = 1;
} else if (options !== undefined) await main(options);
