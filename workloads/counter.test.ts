import { expect, it } from 'vitest';
import { type Completion, clients, type Invocation, type Key, limit, play } from '../src/index.ts';
import counter from './counter.ts';
import { checkHistory, finalReadKeys, OPTIONS, runAgainst } from './testing/run-workload.ts';

/** Counters; `keeps` says which adds are not lost. */
function counters(keeps: (count: number) => boolean) {
  const totals = new Map<Key, number>();
  let count = 0;
  return ({ f, key = 0, value }: Invocation): Completion => {
    const total = totals.get(key) ?? 0;
    if (f === 'read') return { type: 'ok', value: total };
    if (keeps(++count)) totals.set(key, total + (value as number));
    return { type: 'ok', value };
  };
}

it('passes counters that retain every add', () => {
  expect(
    checkHistory(
      counter,
      runAgainst(
        counter,
        counters(() => true),
      ),
    ).valid,
  ).toBe(true);
});

it('finds counters that lose adds', () => {
  const { valid, results } = checkHistory(
    counter,
    runAgainst(
      counter,
      counters((count) => count % 40 !== 0),
    ),
  );
  expect(valid).toBe(false);
  expect(results.counter!.anomalies.length).toBeGreaterThan(0);
});

it.each([
  ['lost', 0],
  ['repeated', 2],
])('finds one %s add although a third of the operations are indeterminate', (_, times) => {
  const verdictWith = (victim: number) => {
    const store = counters(() => true);
    let [requests, acknowledged] = [0, 0];
    const respond = (op: Invocation): Completion => {
      if (++requests % 6 === 0) store(op);
      if (requests % 3 === 0) return { type: 'info', error: 'timeout' };
      if (op.f === 'read' || ++acknowledged !== victim) return store(op);
      store({ ...op, value: times * (op.value as number) });
      return { type: 'ok', value: op.value };
    };
    return checkHistory(counter, runAgainst(counter, respond, { ...OPTIONS, opCount: 400 })).results.counter!
      .valid;
  };
  expect(verdictWith(0)).toBe(true);
  const verdicts = Array.from({ length: 10 }, (_, i) => verdictWith(10 * (i + 1)));
  expect(verdicts.filter((valid) => valid === false).length).toBeGreaterThanOrEqual(9);
});

it('keeps its keys, and its totals within 32 bits', () => {
  const load = limit(30_000, counter.generator({ ...OPTIONS, keyCount: 1 }));
  const adds = [...play(clients(load))].filter(({ type, f }) => type === 'invoke' && f === 'add');
  const amounts = adds.map(({ value }) => value as number);
  expect(new Set(adds.map(({ key }) => key))).toEqual(new Set([0]));
  expect(amounts).toContain(-5);
  expect(amounts.reduce((sum, amount) => sum + Math.abs(amount))).toBeLessThan(2 ** 31);
});

it('reads every key on every thread at the end', () => {
  const keys = finalReadKeys(counter, { ...OPTIONS, keyCount: 5 });
  expect([...keys.values()]).toEqual(
    Array.from({ length: OPTIONS.concurrency }, () => [0, 1, 2, 3, 4, 0, 1, 2, 3, 4]),
  );
});
