/**
 * Attributes changes to updates. Values are unique, so each identifies its write. A delete is identified only
 * by its revision; if a client never received that, any delete of the key invoked by then may be the source.
 */
import type { Key } from '../../../src/index.ts';
import { ElementCodes } from '../element-codes.ts';
import type { Change, Completed, Update } from './operations.ts';

export class Updates {
  readonly #codes = new ElementCodes();
  /** By value code. */
  readonly #writes: Update[] = [];
  readonly #deletes = new Map<Key, Map<number, Update>>();
  /** By key: the first delete whose revision is unknown. */
  readonly #uncertainDeletes = new Map<Key, Update>();

  /** Takes updates in invocation order. Returns a value that was already written, if any. */
  add(update: Update): unknown {
    for (const [key, value] of update.pairs) {
      if (value === null) this.#addDelete(key, update);
      else {
        const code = this.#codes.code(value);
        if (this.#writes[code] !== undefined) return value;
        this.#writes[code] = update;
      }
    }
    return undefined;
  }

  #addDelete(key: Key, update: Update): void {
    if (update.revision !== undefined) {
      const known = this.#deletes.get(key) ?? new Map<number, Update>();
      this.#deletes.set(key, known.set(update.revision, update));
    } else if (!this.#uncertainDeletes.has(key)) this.#uncertainDeletes.set(key, update);
  }

  /** The update that may have made the change that this operation observed. */
  madeBy([revision, key, value]: Change, observedBy: Completed): Update | undefined {
    if (value !== null) {
      const write = this.#writes[this.#codes.find(value)];
      const isIt = write?.pairs.some((pair) => pair[0] === key && this.#isSame(pair[1], value));
      return isIt && write!.index < observedBy.completion ? write : undefined;
    }
    const known = this.#deletes.get(key)?.get(revision);
    return known !== undefined && known.index < observedBy.completion
      ? known
      : this.uncertainDelete(key, observedBy);
  }

  #isSame(a: unknown, b: unknown): boolean {
    return this.#codes.find(a) === this.#codes.find(b);
  }

  /** A delete of the key that may have taken effect before this operation ended. */
  uncertainDelete(key: Key, { completion }: Completed): Update | undefined {
    const update = this.#uncertainDeletes.get(key);
    return update !== undefined && update.index < completion ? update : undefined;
  }
}
