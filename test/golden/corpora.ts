/**
 * Recorded histories of other projects with known verdicts. They are not in this repository: they are next to
 * the checkout, or at `FAULTLINE_CORPORA`. If they are absent, the tests report that.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

const BESIDE = path.resolve(import.meta.dirname, '../../../shared/corpora');

/** The directory of a corpus; undefined, with a notice, if it is absent. */
export function corpusDirectory(name: string): string | undefined {
  const directory = path.join(process.env.FAULTLINE_CORPORA ?? BESIDE, name);
  if (existsSync(directory)) return directory;
  console.log(`golden histories "${name}" are absent (FAULTLINE_CORPORA says where they are): NOT CHECKED`);
  return undefined;
}

/** The content of the directory's `expected.json`, by file; empty if the directory is absent. */
export function expectedIn<T>(directory: string): Readonly<Record<string, T>> {
  if (directory === '') return {};
  return JSON.parse(readFileSync(path.join(directory, 'expected.json'), 'utf8'));
}
