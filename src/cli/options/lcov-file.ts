/** `soak --lcov FILE`. */
import { existsSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { createDirectory } from '../../store/create-directory.ts';
import { guarded } from '../../store/file-errors.ts';
import { checkOutput } from '../../store/output-file.ts';
import { lcovOf } from '../../text/lcov.ts';
import type { CoveredFile } from '../../views/coverage.ts';
import type { SoakSubject } from '../../views/seed.ts';

/** Rejects the option before the first seed. It empties the file, so that an error leaves no old coverage. */
export function openLcov(file: string, { target, on, hasCodeCoverage }: SoakSubject): void {
  if (!hasCodeCoverage)
    throw new BadInputError(
      'bad-option',
      `--lcov needs a Node server or a Maelstrom node with --on sim, not ${target} on ${on}`,
    );
  const found = existsSync(file) ? statSync(file) : undefined;
  if (found?.isDirectory())
    throw new BadInputError('bad-option', `--lcov needs a file, but ${file} is a directory`);
  // Opening a pipe blocks until there is a reader.
  if (found === undefined || found.isFile()) writeLcov(file, []);
}

export function writeLcov(file: string, files: readonly CoveredFile[]): void {
  checkOutput(file, 'lcov');
  createDirectory(path.dirname(file));
  guarded({ verb: 'write', path: file }, () => writeFileSync(file, lcovOf(files)));
}
