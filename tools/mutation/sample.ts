/** Samples the mutations of a target's code, and builds a copy of the project that contains them. */
import { createHash } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DIST } from '../paths.ts';
import { type Mutation, mutationsOf, switchable } from './operators.ts';

/** Parts of a target that are not its program: planted bugs, invariants and test helpers. */
const EXCLUDED = /(^|\/)(bugs|testing|invariants)(\/|\.js)|careless|unchecked|with-harness|\.test\./;

export interface Mutant {
  /** A hash of the file, the line's text and the change, so that edits elsewhere keep the sample stable. */
  readonly id: string;
  /** The compiled file, relative to `dist`. */
  readonly file: string;
  readonly mutation: Mutation;
  /** The source position, such as `targets/kv/node.ts:12`. */
  readonly place: string;
  /** The original line. */
  readonly line: string;
}

export function sampleOf(target: string, count: number, dist = DIST): Mutant[] {
  const all = readdirSync(path.join(dist, 'targets', target), { recursive: true })
    .map((name) => `targets/${target}/${String(name).split(path.sep).join('/')}`)
    .filter((file) => file.endsWith('.js') && !EXCLUDED.test(file))
    .flatMap((file) => mutantsIn(file, dist));
  const byId = new Map(all.map((mutant) => [mutant.id, mutant]));
  return [...byId.keys()]
    .sort()
    .slice(0, count)
    .map((id) => byId.get(id)!);
}

function mutantsIn(file: string, dist: string): Mutant[] {
  const code = readFileSync(path.join(dist, file), 'utf8');
  const map = new SourceMap(JSON.parse(readFileSync(path.join(dist, `${file}.map`), 'utf8')));
  const lines = code.split('\n');
  return mutationsOf(code).map((mutation) => {
    const before = code.slice(0, mutation.start).split('\n');
    const entry = map.findEntry(before.length - 1, before.at(-1)!.length);
    const number = 'originalLine' in entry ? entry.originalLine + 1 : before.length;
    const line = lines[before.length - 1]!.trim();
    const id = createHash('sha1').update([file, line, mutation.text].join('\n')).digest('hex').slice(0, 10);
    return { id, file, mutation, place: `${file.replace(/\.js$/, '.ts')}:${number}`, line };
  });
}

/** Returns the directory of the copy. The switch identifies a mutant by its index in the list. */
export function projectWith(mutants: readonly Mutant[], dist = DIST): string {
  const copy = mkdtempSync(path.join(tmpdir(), 'faultline-mutant-'));
  cpSync(dist, path.join(copy, 'dist'), { recursive: true });
  for (const name of ['node_modules', 'package.json', 'reports'])
    symlinkSync(path.join(dist, '..', name), path.join(copy, name));
  for (const file of new Set(mutants.map((each) => each.file))) {
    const own = mutants.flatMap((each, number) => (each.file === file ? [{ ...each.mutation, number }] : []));
    writeFileSync(
      path.join(copy, 'dist', file),
      switchable(readFileSync(path.join(dist, file), 'utf8'), own),
    );
  }
  return copy;
}
