/** Merges sorted runs into one, in which the newest entry of a key wins. */
import type { DurableEnv } from '../journal.ts';
import type { Value } from './block.ts';

/** A position in a sorted run, which is read page by page. */
export interface Cursor {
  /** Null if the page is used up. */
  readonly key: string | null;
  readonly value: Value;
  readonly hasNextPage: boolean;
  advance(): void;
  readPage(done: () => void): void;
  close(): void;
}

/** Bounds the length of a turn. */
const STEP_ENTRIES_MAX = 2048;

export class Merge {
  readonly #env: Pick<DurableEnv, 'after'>;
  readonly #cursors: readonly Cursor[];

  /** The newest run comes first. */
  constructor(env: Pick<DurableEnv, 'after'>, cursors: readonly Cursor[]) {
    this.#env = env;
    this.#cursors = cursors;
  }

  /**
   * Visits the next entries, possibly none, in a later turn. `done` follows in the same turn. The merge
   * closes itself at its end.
   */
  step(
    visit: (key: string, value: Value) => void,
    done: (isEnd: boolean) => void,
    limit = STEP_ENTRIES_MAX,
  ): void {
    const starved = this.#cursors.filter(({ key, hasNextPage }) => key === null && hasNextPage);
    let left = Math.max(1, starved.length);
    const onReady = (): void => {
      if (--left > 0) return;
      const isEnd = this.#visit(visit, Math.min(limit, STEP_ENTRIES_MAX));
      if (isEnd) this.close();
      done(isEnd);
    };
    if (starved.length === 0) this.#env.after(0, onReady);
    for (const cursor of starved) cursor.readPage(onReady);
  }

  #visit(visit: (key: string, value: Value) => void, limit: number): boolean {
    for (let count = 0; count < limit; count++) {
      let first: Cursor | undefined;
      for (const cursor of this.#cursors) {
        if (cursor.key === null && cursor.hasNextPage) return false;
        if (cursor.key !== null && (first === undefined || cursor.key < first.key!)) first = cursor;
      }
      if (first === undefined) return true;
      const { key, value } = first;
      for (const cursor of this.#cursors) if (cursor.key === key) cursor.advance();
      visit(key!, value);
    }
    return false;
  }

  /** Releases the files. Idempotent; not while a step is in flight. */
  close(): void {
    for (const cursor of this.#cursors) cursor.close();
  }
}
