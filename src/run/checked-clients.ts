/** Remembers in the user's cache directory which descriptions have passed their check. */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { cacheDirectory } from '../cache-directory.ts';

const RECORDS_MAX = 500;

/** An empty file whose name is a digest, so that it reveals no credential. */
export class PassRecord {
  readonly #file: string;

  /** `inputs` and the content of the target's file identify the check. */
  constructor(targetFile: string, inputs: unknown) {
    const content = statSync(targetFile).isFile() ? readFileSync(targetFile, 'utf8') : targetFile;
    this.#file = path.join(cacheDirectory('checked'), hash('sha256', JSON.stringify([content, inputs])));
  }

  get exists(): boolean {
    return existsSync(this.#file);
  }

  write(): void {
    const directory = path.dirname(this.#file);
    try {
      mkdirSync(directory, { recursive: true });
      const names = readdirSync(directory);
      if (names.length >= RECORDS_MAX) for (const name of names) rmSync(path.join(directory, name));
      writeFileSync(this.#file, '');
    } catch {
      // Without the record, the next command checks again.
    }
  }

  remove(): void {
    try {
      rmSync(this.#file);
    } catch {
      // With the record, the check follows each run that is not valid.
    }
  }
}
