/**
 * Recorded histories of other projects with known verdicts. They are not in this repository: they are next to
 * the checkout, or at `FAULTLINE_CORPORA`.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'vitest';

const GIVEN = process.env.FAULTLINE_CORPORA;
if (GIVEN && !existsSync(GIVEN)) throw new Error(`FAULTLINE_CORPORA names ${GIVEN}, which does not exist`);
const ROOT = GIVEN || path.resolve(import.meta.dirname, '../../../shared/corpora');

/** `fetch.mjs` fetches all public histories. The corpora next to the checkout have a selection of them. */
export const IS_FETCHED: boolean = existsSync(path.join(ROOT, 'sources.json'));

export function corpusDirectory(name: string): string {
  return path.join(ROOT, name);
}

/** Defines the tests of a corpus, or one skipped test if the corpus is absent. */
export function describeCorpus(directory: string, title: string, defineTests: () => void): void {
  if (existsSync(directory)) describe(title, defineTests);
  else it.skip(`${title}: NOT TESTED, needs the corpus "${path.basename(directory)}"`, () => {});
}

/** The content of the directory's `expected.json`, by file; empty if the directory is absent. */
export function expectedIn<T>(directory: string): Readonly<Record<string, T>> {
  if (!existsSync(directory)) return {};
  return JSON.parse(readFileSync(path.join(directory, 'expected.json'), 'utf8'));
}
