import { describe, expect, it } from 'vitest';
import type { Completion, Invocation, Key } from '../src/index.ts';
import causal from './causal.ts';
import { checkHistory, finalReadKeys, OPTIONS, runAgainst } from './testing/run-workload.ts';

interface Update {
  readonly node: number;
  readonly index: number;
  readonly key: Key;
  readonly value: unknown;
}

const NODES = 5;
/** A node applies the others' writes once in this many of its operations. */
const LAG = 5;

/**
 * Each node has its own state, and applies all writes late but in one order, in which the last writer wins.
 */
class Store {
  readonly log: Update[] = [];
  readonly #states = Array.from({ length: NODES }, () => new Map<Key, Update>());
  readonly #taken = new Array<number>(NODES).fill(0);
  readonly #counts = new Array<number>(NODES).fill(0);

  respond({ f, key = '', value }: Invocation, process: number): Completion {
    const node = this.nodeOf(process);
    if (++this.#counts[node]! % LAG === 0) this.#takeOver(node);
    if (f === 'read') return { type: 'ok', value: this.#states[node]!.get(key)?.value ?? null };
    const update = { node, index: this.log.length, key, value };
    this.log.push(update);
    this.apply(node, update);
    return { type: 'ok', value };
  }

  nodeOf(process: number): number {
    return process % NODES;
  }

  #takeOver(node: number): void {
    const fresh = this.log.slice(this.#taken[node]!);
    for (const update of fresh) if (update.node !== node) this.apply(node, update);
    this.#taken[node]! += fresh.length;
  }

  apply(node: number, update: Update): void {
    if ((this.#states[node]!.get(update.key)?.index ?? -1) < update.index) this.put(node, update);
  }

  put(node: number, update: Update): void {
    this.#states[node]!.set(update.key, update);
  }
}

/** Sessions move from node to node. */
class Roaming extends Store {
  override nodeOf(process: number): number {
    return (process + this.log.length) % NODES;
  }
}

/** Some writes to key 0 never reach other nodes. */
class Leaky extends Store {
  override apply(node: number, update: Update): void {
    const isLost = update.node !== node && update.key === 0 && update.index % 5 === 0;
    if (!isLost) super.apply(node, update);
  }
}

/** The last write to arrive wins. */
class Arrival extends Store {
  override apply(node: number, update: Update): void {
    this.put(node, update);
  }
}

function check(store: Store) {
  return checkHistory(
    causal,
    runAgainst(causal, (op, process) => store.respond(op, process)),
  );
}

describe('the workload causal', () => {
  it('passes nodes that lag but apply writes in order', () => {
    const { valid, results } = check(new Store());
    expect(valid).toBe(true);
    expect(results.causal!.stats!.reads).toBeGreaterThan(1000);
    expect(results.sessions!.valid).toBe(true);
  });

  it('finds sessions that lose what they have observed', () => {
    const { results } = check(new Roaming());
    expect(results.causal!.valid).toBe(false);
    const types = results.sessions!.anomalies.map(({ type }) => type);
    expect(types).toContain('read-your-writes-violation');
    expect(types).toContain('monotonic-reads-violation');
  });

  it('finds writes that are visible without their causal dependencies', () => {
    const { results } = check(new Leaky());
    expect(results.causal!.anomalies[0]!.type).toBe('causal-violation');
    expect(results.sessions!.anomalies[0]!.type).toBe('writes-follow-reads-violation');
  });

  it('finds nodes that never agree on the order of writes', () => {
    const { results } = check(new Arrival());
    expect(results.causal!.anomalies.map(({ type }) => type)).toContain('conflict-cycle');
    for (const { ops } of results.causal!.anomalies) expect(ops.length).toBeLessThan(12);
  });

  it('reads every key on every thread at the end', () => {
    const keys = finalReadKeys(causal);
    expect(keys.size).toBe(OPTIONS.concurrency);
    for (const read of keys.values()) expect(read.toSorted()).toEqual([0, 1, 2, 3, 4]);
  });
});
