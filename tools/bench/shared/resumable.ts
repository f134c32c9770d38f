/** For benchmarks that take hours: results are cached in `.cache/`, and a prefix of the cases can be run. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { median, type Row } from '../main.ts';

const CACHE = process.env.BENCH_RESULTS ?? fileURLToPath(new URL('../../../../.cache', import.meta.url));

/** The stored result of this name; delete its file to measure it again. */
export async function cached<T>(name: string, measure: () => Promise<T>): Promise<T> {
  const file = path.join(CACHE, `${name}.json`);
  if (!existsSync(file)) {
    const result = JSON.stringify(await measure());
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(`${file}.new`, result);
    renameSync(`${file}.new`, file);
  }
  return JSON.parse(readFileSync(file, 'utf8')) as T;
}

/** The first `BENCH_CASES` cases, or all. The groups take turns, so that every prefix covers them evenly. */
export function selected<T>(groups: readonly (readonly T[])[]): T[] {
  const rounds = Math.max(...groups.map(({ length }) => length));
  const all = Array.from({ length: rounds }, (_, i) => groups.flatMap((group) => group.slice(i, i + 1)));
  return all.flat().slice(0, Number(process.env.BENCH_CASES ?? Infinity));
}

/** The sum of each figure whose name starts with `is`, and the median of the others. */
export function summaryOf(what: string, rows: readonly Row[]): Row {
  const figures = Object.keys(rows[0]!.figures).map((name) => {
    const all = rows.map((row) => row.figures[name]!);
    return [name, name.startsWith('is') ? all.reduce((sum, each) => sum + each) : median(all)];
  });
  return { what: `${what}: count or median of ${rows.length}`, figures: Object.fromEntries(figures) };
}
