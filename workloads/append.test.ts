import { describe, expect, it } from 'vitest';
import type { Completion, Invocation } from '../src/index.ts';
import append from './append.ts';
import { checkHistory, type Responder, runAgainst, SHORT_RUN } from './testing/run-workload.ts';

type Micro = readonly [f: string, key: number, value: unknown];
/** The lists are immutable, so a copy of the map is a snapshot. */
type Lists = Map<number, readonly number[]>;

function carriedOut({ value }: Invocation, lists: Lists): Completion {
  const micros = (value as readonly Micro[]).map(([f, key, element]) => {
    const list = lists.get(key) ?? [];
    if (f === 'r') return [f, key, list];
    lists.set(key, [...list, element as number]);
    return [f, key, element];
  });
  return { type: 'ok', value: micros };
}

function isRead({ value }: Invocation): boolean {
  return (value as readonly Micro[]).every(([f]) => f === 'r');
}

function correct(): Responder {
  const lists: Lists = new Map();
  return (op) => carriedOut(op, lists);
}

/** Read-only transactions see a stale snapshot. */
function lagging(txns: number): Responder {
  const states: Lists[] = [new Map()];
  return (op) => {
    if (isRead(op)) return carriedOut(op, new Map(states.at(-Math.min(txns, states.length))));
    const next = new Map(states.at(-1));
    states.push(next);
    return carriedOut(op, next);
  };
}

/** A failover occasionally loses the latest acknowledged transaction. */
function forgetful(): Responder {
  let [before, now]: Lists[] = [new Map(), new Map()];
  let count = 0;
  return (op) => {
    if (++count % 100 === 0) now = before;
    before = new Map(now);
    return carriedOut(op, now!);
  };
}

/**
 * Snapshot isolation: a transaction runs on an older snapshot, and aborts if another has since appended to
 * one of its keys.
 */
function snapshots(txns: number): Responder {
  const states: Lists[] = [new Map()];
  return (op) => {
    const now = states.at(-1)!;
    const snapshot = new Map(states.at(-Math.min(txns, states.length)));
    const written = (op.value as readonly Micro[]).filter(([f]) => f === 'append').map(([, key]) => key);
    if (written.some((key) => now.get(key) !== snapshot.get(key))) return { type: 'fail', error: 'conflict' };
    const next = new Map(now);
    carriedOut(op, next);
    states.push(next);
    return carriedOut(op, snapshot);
  };
}

function checkRun(respond: Responder, options = SHORT_RUN) {
  const { valid, results } = checkHistory(append, runAgainst(append, respond, options), options);
  const list = results['list-append']!;
  return { valid, types: new Set(list.anomalies.map(({ type }) => type)), not: list.stats!.not, list };
}

describe('append', () => {
  it('passes a store that executes transactions serially', () => {
    const { valid, list } = checkRun(correct());
    expect(valid).toBe(true);
    expect(list.stats).toMatchObject({ transactions: expect.any(Number), ambiguousKeys: 0, components: 0 });
  });

  it('finds stale reads, unless only serializability is promised', () => {
    const { types, not } = checkRun(lagging(20));
    expect([...types]).toEqual(['G-single-item-process']);
    expect(not).toEqual(['strong-session-snapshot-isolation']);
    const weaker = { ...SHORT_RUN, consistencyModels: ['serializable'] };
    expect(checkRun(lagging(20), weaker).valid).toBe(true);
  });

  it('finds lost appends', () => {
    expect(checkRun(forgetful()).valid).toBe(false);
  });

  it('finds write skew, unless only snapshot isolation is promised', () => {
    const promised = (model: string) => checkRun(snapshots(6), { ...SHORT_RUN, consistencyModels: [model] });
    const { valid, types } = promised('serializable');
    expect(valid).toBe(false);
    expect([...types]).toEqual(['G2-item']);
    expect(promised('snapshot-isolation').valid).toBe(true);
  });

  it('appends each element once, and rereads retired keys', () => {
    const history = runAgainst(append, correct(), SHORT_RUN);
    const seen = new Set<string>();
    const lastAppend = new Map<number, number>();
    const lastRead = new Map<number, number>();
    for (const { type, value, index } of history) {
      if (type !== 'invoke') continue;
      for (const [f, key, element] of value as readonly Micro[]) {
        (f === 'r' ? lastRead : lastAppend).set(key, index);
        if (f === 'r') continue;
        expect(seen).not.toContain(`${key} ${element}`);
        seen.add(`${key} ${element}`);
      }
    }
    const again = [...lastAppend].filter(([key, index]) => (lastRead.get(key) ?? -1) > index + 50);
    expect(again.length).toBeGreaterThan(5);
  });
});
