import { describe, expect, it } from 'vitest';
import type { Completion, Invocation, Key } from '../src/index.ts';
import siblings from './siblings.ts';
import { checkHistory, finalReadKeys, OPTIONS, runAgainst } from './testing/run-workload.ts';

interface WriteValue {
  readonly value?: number;
  readonly over: readonly number[];
}

/** One replica, which retains concurrent values as siblings. */
class Store {
  readonly #values = new Map<Key, readonly number[]>();
  /** By process and key. */
  readonly #read = new Map<string, readonly number[]>();

  respond({ f, key = '', value }: Invocation, process: number): Completion {
    const values = this.#values.get(key) ?? [];
    const over = this.#read.get(`${process} ${key}`) ?? [];
    if (f === 'read') this.#read.set(`${process} ${key}`, values);
    else this.#values.set(key, this.changed(values, { ...(value as object), over }));
    return { type: 'ok', value: f === 'read' ? values : value };
  }

  changed(values: readonly number[], { value, over }: WriteValue): readonly number[] {
    const kept = values.filter((each) => !over.includes(each));
    return value === undefined ? kept : [...kept, value];
  }
}

/** Last writer wins, so concurrent writes are lost. */
class LastWriter extends Store {
  override changed(_values: readonly number[], { value }: WriteValue): readonly number[] {
    return value === undefined ? [] : [value];
  }
}

/** Nothing is ever replaced. */
class KeepsSiblings extends Store {
  override changed(values: readonly number[], { value }: WriteValue): readonly number[] {
    return value === undefined ? values : [...values, value];
  }
}

function check(store: Store) {
  return checkHistory(
    siblings,
    runAgainst(siblings, (op, process) => store.respond(op, process)),
  );
}

describe('the workload siblings', () => {
  it('passes a store that replaces what was read, and nothing else', () => {
    const { valid, results } = check(new Store());
    expect(valid).toBe(true);
    expect(results.siblings!.stats!.siblingsMax).toBeGreaterThan(1);
  });

  it.each([
    ['lets the last writer win', new LastWriter(), 'lost-update'],
    ['replaces nothing', new KeepsSiblings(), 'false-sibling'],
  ])('finds a store that %s', (_, store, type) => {
    const { valid, results } = check(store);
    expect(valid).toBe(false);
    expect(results.siblings!.anomalies.map((anomaly) => anomaly.type)).toContain(type);
  });

  it('repeatedly reads every key through every node at the end', () => {
    const keys = finalReadKeys(siblings);
    expect([...keys.keys()].sort()).toEqual([0, 1, 2, 3, 4]);
    for (const own of keys.values())
      expect(own.length).toBe(24 * Math.ceil((OPTIONS.recoveryS! + 5) / 2 + 2));
  });
});
