/** Test helper: writes a text to a file and reads it as a history. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { History } from '../../core/history/history.ts';
import { type ReadHistory, type ReadOptions, readHistory } from '../read.ts';

export class Texts {
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'faultline-formats-'));

  /** Path of a file with this text, which the next one overwrites. */
  fileOf(text: string | Uint8Array, name = 'history'): string {
    const file = path.join(this.#directory, name);
    // ext4 flushes a file that is truncated and rewritten, which takes longer than reading it.
    rmSync(file, { force: true });
    writeFileSync(file, text);
    return file;
  }

  read(text: string | Uint8Array, options: ReadOptions & { readonly name?: string } = {}): ReadHistory {
    return readHistory(this.fileOf(text, options.name), options);
  }

  /** The error message for the text, without the file name; undefined if it is accepted. */
  errorMessageOf(text: string | Uint8Array, options: ReadOptions & { readonly name?: string } = {}) {
    const file = this.fileOf(text, options.name);
    try {
      readHistory(file, options);
      return undefined;
    } catch (thrown) {
      if (!(thrown instanceof Error)) throw thrown;
      return thrown.message.replace(`${file}, `, '').replace(file, 'FILE');
    }
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** Formats operations as `0 invoke write 1` or `0 ok write 1 key x`. */
export function eventLines(history: History): string[] {
  return [...history].map(({ process, type, f, value, key, error }) =>
    [
      `${process} ${type} ${f} ${JSON.stringify(value)}`,
      ...(key === undefined ? [] : [`key ${JSON.stringify(key)}`]),
      ...(error === undefined ? [] : [`error ${error}`]),
    ].join(' '),
  );
}
