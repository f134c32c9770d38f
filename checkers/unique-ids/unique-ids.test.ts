import { describe, expect, it } from 'vitest';
import { BadInputError, type CheckResult } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { uniqueIds } from './index.ts';
import fuzz from './testing/unique-ids.fuzz.ts';

function check(specs: readonly OpSpec[]): CheckResult {
  return uniqueIds().check(historyOf(specs), contextOf());
}

function ids(given: readonly unknown[], more: Partial<OpSpec> = {}): OpSpec[] {
  return given.map((output, i) => ({
    process: i,
    f: 'generate',
    output,
    fromMs: 10 * i,
    toMs: 10 * i + 5,
    ...more,
  }));
}

describe('unique-ids', () => {
  it('is valid when all ids differ', () => {
    const result = check(ids([3, 1, 1e15, '1', [1], { a: 1 }]));
    expect(result).toMatchObject({ valid: true, summary: '6 ids: all are different' });
    expect(result.stats).toEqual({ attempted: 6, acknowledged: 6, distinct: 6, range: null });
    expect(check(ids([3, 1, 200])).stats!.range).toEqual({ low: 1, high: 200 });
    expect(check(ids(['b', 'a'])).stats!.range).toEqual({ low: 'a', high: 'b' });
    expect(check(ids([7])).valid).toBe('unknown');
  });

  it('is invalid when two operations return the same id', () => {
    const result = check(ids([4, 7, 5, 7]));
    expect(result.summary).toBe('4 ids: 1 duplicate-id');
    expect(result.anomalies).toEqual([
      {
        type: 'duplicate-id',
        message:
          "process 1's generate (op 2) returned 7 at 0.01 s, and process 3's generate (op 6) returned 7 at 0.04 s as well",
        steps: ['Ids must be unique, and 7 was returned 2 times.'],
        mismatch: {
          subject: "the result of process 3's generate (op 6)",
          expected: { kind: 'text', text: 'an id other than 7, which op 2 returned' },
          observed: { kind: 'value', value: 7 },
        },
        ops: [2, 6],
        detail: { id: 7, times: 2 },
      },
    ]);
  });

  it('reports the most duplicated ids first', () => {
    const result = check(ids([1, 1, { x: [2] }, { x: [2] }, { x: [2] }]));
    expect(result.anomalies.map(({ ops, detail }) => [ops, detail])).toEqual([
      [[4, 6], { id: { x: [2] }, times: 3 }],
      [[0, 2], { id: 1, times: 2 }],
    ]);
    expect(result.anomalies[0]!.steps).toEqual([
      'Ids must be unique, and {"x":[2]} was returned 3 times.',
      'Operations 4, 6 and 8 all returned it.',
    ]);
  });

  it('allows reuse of ids that no client received', () => {
    const [one] = ids([1]);
    const others = (['fail', 'info'] as const).map((outcome, i) => ({ ...one!, process: 5 + i, outcome }));
    expect(check([one!, ...others]).valid).toBe('unknown');
    expect(check(others).valid).toBe('unknown');
  });

  it('checks each key independently', () => {
    const specs = [...ids([1, 2], { key: 'a' }), ...ids([1, 2], { key: 'b' })];
    const apart = specs.map((op, process) => ({ ...op, process }));
    expect(check(apart).valid).toBe(true);
    const result = check([...apart, ...ids([1], { key: 'b', process: 9, fromMs: 90, toMs: 95 })]);
    expect(result.anomalies[0]).toMatchObject({ key: 'b', ops: [1, 8] });
    expect(result.anomalies[0]!.message).toMatch(/^key b: process 2's generate/);
  });

  it('is unknown when an operation returns no id', () => {
    expect(check(ids([1, null]))).toMatchObject({
      valid: 'unknown',
      summary: 'operation 2, a generate, returned no id',
    });
  });

  it('agrees with all pairs of operations', () => expectAgreement(fuzz, { runs: 300 }));

  it('is suggested for histories of ids only', () => {
    expect(plugin.suggest!(historyOf(ids([1])))).toEqual({});
    expect(plugin.suggest!(historyOf([...ids([1]), ...ids([2], { f: 'read', process: 1 })]))).toBeUndefined();
    expect(() => plugin.create({ range: 1 })).toThrow(BadInputError);
  });
});
