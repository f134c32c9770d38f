/** `fs.Dir`. It iterates over the entries that the directory had when it was opened, as POSIX permits. */
import type { Dirent } from 'node:fs';
import { codedError } from './errors.ts';
import { type StepRunner, step } from './steps.ts';

type Callback<T> = (error: unknown, result?: T) => void;

export class Dir {
  readonly path: string;
  readonly #runner: StepRunner;
  /** Last entry first. Null once closed. */
  #remaining: Dirent[] | null;

  constructor(runner: StepRunner, path: string, entries: readonly Dirent[]) {
    this.#runner = runner;
    this.path = path;
    this.#remaining = entries.toReversed();
  }

  readSync(): Dirent | null {
    return this.#entries().pop() ?? null;
  }

  closeSync(): void {
    this.#entries();
    this.#remaining = null;
  }

  read(callback?: Callback<Dirent | null>): Promise<Dirent | null> | undefined {
    return this.#later(() => this.readSync(), callback);
  }

  close(callback?: Callback<void>): Promise<void> | undefined {
    return this.#later(() => this.closeSync(), callback);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Dirent> {
    try {
      for (let entry = await this.read(); entry; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  #entries(): Dirent[] {
    if (this.#remaining === null) throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed');
    return this.#remaining;
  }

  #later<T>(call: () => T, callback: Callback<T> | undefined): Promise<T> | undefined {
    if (callback === undefined) return this.#runner.promise(step(call));
    this.#runner.start(step(call), (result) => callback(null, result), callback);
    return undefined;
  }
}
