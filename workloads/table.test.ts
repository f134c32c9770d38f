import { describe, expect, it } from 'vitest';
import type { Completion, Invocation } from '../src/index.ts';
import table from './table.ts';
import { checkHistory, runAgainst } from './testing/run-workload.ts';

/** The changes of all keys, in order; subclasses add bugs. */
class Changes {
  list: [key: unknown, value: unknown][] = [];

  respond({ f, key, value }: Invocation): Completion {
    if (f === 'read') return { type: 'ok', value: this.read(key) };
    this.list.push([key, value]);
    if (this.list.length % 30 === 0) this.clear();
    return { type: 'ok' };
  }

  read(key: unknown): unknown {
    return this.list.findLast(([of]) => of === key)?.[1] ?? null;
  }

  /** Only the last change of a key stays. */
  clear(): void {
    this.list = this.list.filter(([key], i) => this.list.findLastIndex(([of]) => of === key) === i);
  }
}

/** Removes tombstones before the values that they replace. */
class Resurrecting extends Changes {
  override clear(): void {
    this.list = this.list.filter(([, value]) => value !== null);
  }
}

/** Treats the latest change of a key as obsolete. */
class Forgetful extends Changes {
  override clear(): void {
    super.clear();
    // Not the oldest change, which is usually a removal or belongs to a key that is no longer read.
    this.list.pop();
  }
}

const valid = (changes: Changes) =>
  checkHistory(
    table,
    runAgainst(table, (op) => changes.respond(op)),
  ).valid;

describe('table', () => {
  it('passes one that keeps the last change of each key', () => expect(valid(new Changes())).toBe(true));

  it.each([
    ['brings back what was removed', new Resurrecting()],
    ['loses a value that was never replaced', new Forgetful()],
  ])('finds one that %s', (_, changes) => expect(valid(changes)).toBe(false));
});
