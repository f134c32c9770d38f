import { describe, expect, it } from 'vitest';
import { estimates } from './estimates.ts';
import { contextOf, historyOf, type OpSpec } from './testing/history.ts';

function count(key: string, amount: number, more: Partial<OpSpec> = {}): Partial<OpSpec> {
  return { f: 'count', value: { key, amount }, output: null, ...more };
}

function estimate(key: string, output: unknown): Partial<OpSpec> {
  return { f: 'estimate', value: { key }, output };
}

/** One after another. */
function check(ops: readonly Partial<OpSpec>[]) {
  const specs = ops.map((op, i): OpSpec => ({ process: i, f: '', fromMs: 2 * i, toMs: 2 * i + 1, ...op }));
  return estimates({ countRatio: 0.01, distinctRatio: 0.1 }).check(historyOf(specs), contextOf());
}

describe('estimates', () => {
  it('may be slightly too high', () => {
    const result = check([count('a', 10), count('b', 990), estimate('a', 20), estimate('b', 990)]);
    expect(result.valid, result.summary).toBe(true);
    expect(result.stats).toEqual({ estimates: 2 });
  });

  it('are too-low when a counted event is missing', () => {
    const result = check([count('a', 10), estimate('a', 9)]);
    expect(result.anomalies).toMatchObject([{ type: 'too-low', ops: [2] }]);
  });

  it('are too-high beyond the error bound', () => {
    const result = check([count('a', 10), count('b', 990), estimate('a', 21)]);
    expect(result.anomalies).toMatchObject([{ type: 'too-high', detail: { least: 10, most: 20 } }]);
  });

  it('may include indeterminate events, but not failed ones', () => {
    const lost = count('a', 10, { outcome: 'info' });
    expect(check([lost, estimate('a', 0), estimate('a', 10)]).valid).toBe(true);
    expect(check([count('a', 10, { outcome: 'fail', error: 'unavailable' }), estimate('a', 10)]).valid).toBe(
      false,
    );
  });

  it('of distinct keys are approximately correct', () => {
    const many = Array.from({ length: 100 }, (_, i) => count(`k${i}`, 1));
    const distinct = (output: number) => ({ f: 'distinct', value: null, output });
    expect(check([...many, distinct(92), distinct(110)]).valid).toBe(true);
    expect(check([...many, distinct(50)]).anomalies).toMatchObject([{ type: 'too-low' }]);
    expect(check([...many, distinct(150)]).anomalies).toMatchObject([{ type: 'too-high' }]);
  });

  it('that are not numbers cannot be checked', () => {
    expect(check([estimate('a', 'many')]).valid).toBe('unknown');
    expect(check([{ f: 'read' }]).valid).toBe('unknown');
  });
});
