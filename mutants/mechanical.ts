/**
 * Changes that nobody planted: a sample of all small mutations of a target's own code, each tried by the same
 * soak as a correct target. The compiled project is copied once, and one file of the copy is changed at a
 * time.
 */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Catalog } from '../src/catalog.ts';
import { KeyedRandom } from '../src/core/random.ts';
import { coverageOf, isReached } from './coverage.ts';
import { DIST, faultline, type Soaked, soakOf } from './faultline.ts';
import { type Mutation, mutated, mutationsOf } from './operators.ts';

/** Seeds that a mutant must survive. */
const SEEDS = 30;
/** A mutant that goes round in circles is noticed, too. */
const CPU_S_MAX = 240;
/** Parts of a target that are not its program: bugs of their own, operators' tools, what only tests use. */
const LEFT_OUT = /(^|\/)(bugs|testing)\/|careless|\.test\./;

export interface MutantResult {
  readonly target: string;
  /** Place in the source: `targets/kv/node.ts:12`. */
  readonly place: string;
  readonly what: string;
  /** The line as it was. */
  readonly line: string;
  /** How it was noticed: a checker, `crash` (or a hang), or the verdict `unknown`; null: it was not. */
  readonly noticedBy: string | null;
  /** False: every run had the very trace that it has without the change. */
  readonly changesRuns: boolean;
  /** No workload gets there. */
  readonly isReached: boolean;
}

interface Mutant {
  readonly file: string;
  readonly code: string;
  readonly mutation: Mutation;
}

export interface Sampling {
  readonly target: string;
  readonly count: number;
  readonly seed: number;
  readonly signal: AbortSignal;
  onResult(result: MutantResult): void;
}

export async function tryMutants({ target, count, seed, signal, onResult }: Sampling): Promise<void> {
  const { clients } = (await new Catalog().find('target', target)).plugin;
  const reached = await coverageOf(target, Object.keys(clients));
  const correct = await faultline(soakOf(target, SEEDS), { cpuS: CPU_S_MAX / 2 });
  if (correct?.totals?.invalid !== 0)
    throw new Error(
      `${target} must pass \`${soakOf(target, SEEDS).join(' ')}\` in time before it is mutated`,
    );
  const sample = new KeyedRandom(seed, `mutants of ${target}`)
    .at(0)
    .shuffle(mutantsOf(target))
    .slice(0, count);
  const copy = copied();
  try {
    for (const mutant of sample) {
      if (signal.aborted) return;
      const isThere = isReached(reached, mutant.file, mutant.mutation.start);
      const answer = isThere ? await tried(target, mutant, copy) : correct;
      onResult({ target, ...told(mutant), ...judged(answer, correct), isReached: isThere });
    }
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

function judged(answer: Soaked | null, correct: Soaked): Pick<MutantResult, 'noticedBy' | 'changesRuns'> {
  const traces = (soaked: Soaked | null) => soaked?.seeds?.map(({ traceHash }) => traceHash).join();
  return { noticedBy: noticeOf(answer, correct), changesRuns: traces(answer) !== traces(correct) };
}

function noticeOf(answer: Soaked | null, correct: Soaked): string | null {
  if (answer === null || answer.error !== undefined) return 'crash';
  if (answer.valid === false) return answer.anomalies?.[0]?.checker ?? 'crash';
  return answer.valid === 'unknown' && correct.valid === true ? 'unknown' : null;
}

function mutantsOf(target: string): Mutant[] {
  const folder = path.join(DIST, 'targets', target);
  const names = readdirSync(folder, { recursive: true }).map(String).sort();
  return names
    .filter((name) => name.endsWith('.js') && !LEFT_OUT.test(name))
    .flatMap((name) => {
      const file = path.join(folder, name);
      const code = readFileSync(file, 'utf8');
      return mutationsOf(code).map((mutation) => ({ file, code, mutation }));
    });
}

/** The compiled project with all that it finds beside itself. */
function copied(): string {
  const copy = mkdtempSync(path.join(tmpdir(), 'faultline-mutant-'));
  cpSync(DIST, path.join(copy, 'dist'), { recursive: true });
  for (const name of ['node_modules', 'package.json', 'reports'])
    symlinkSync(path.join(DIST, '..', name), path.join(copy, name));
  return copy;
}

async function tried(target: string, { file, code, mutation }: Mutant, copy: string): Promise<Soaked | null> {
  const dist = path.join(copy, 'dist');
  const changed = path.join(dist, path.relative(DIST, file));
  writeFileSync(changed, mutated(code, mutation));
  try {
    return await faultline(soakOf(target, SEEDS), { dist, cpuS: CPU_S_MAX });
  } finally {
    writeFileSync(changed, code);
  }
}

/** Where it is in the source, which is where people look. */
function told({ file, code, mutation }: Mutant): Pick<MutantResult, 'place' | 'what' | 'line'> {
  const before = code.slice(0, mutation.start).split('\n');
  const map = new SourceMap(JSON.parse(readFileSync(`${file}.map`, 'utf8')));
  const entry = map.findEntry(before.length - 1, before.at(-1)!.length);
  const line = 'originalLine' in entry ? entry.originalLine : before.length - 1;
  const source = path.relative(DIST, file).replace(/\.js$/, '.ts').split(path.sep).join('/');
  const text = code.split('\n')[before.length - 1]!.trim();
  return { place: `${source}:${line + 1}`, what: mutation.what, line: text };
}
