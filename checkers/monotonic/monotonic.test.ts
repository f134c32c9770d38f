import { describe, expect, it } from 'vitest';
import { BadInputError, type CheckContext, type CheckResult } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { type MonotonicOptions, monotonic } from './index.ts';
import { compareStamps } from './tables.ts';
import fuzz from './testing/monotonic.fuzz.ts';

function check(
  specs: readonly OpSpec[],
  options: MonotonicOptions = {},
  context: Partial<CheckContext> = {},
): CheckResult {
  return monotonic(options).check(historyOf(specs), contextOf(context));
}

const op = (
  process: number,
  f: string,
  output: unknown,
  fromMs: number,
  more: Partial<OpSpec> = {},
): OpSpec => ({
  process,
  f,
  output,
  fromMs,
  toMs: fromMs + 5,
  ...more,
});

describe('monotonic counters', () => {
  it('are valid when each process sees them grow', () => {
    const specs = [
      op(0, 'inc', 1, 0),
      op(0, 'read', 1, 10),
      op(1, 'read', 0, 20),
      op(0, 'read', 1, 30),
      op(1, 'inc', 2, 40),
    ];
    const result = check(specs);
    expect(result).toMatchObject({ valid: true, stats: { sightings: 5, keys: 1 } });
    expect(result.summary).toBe('5 numbers of 1 counter: nothing goes backwards');
  });

  it('are invalid when a process sees one decrease', () => {
    const specs = [op(0, 'read', 5, 0), op(0, 'read', 6, 10), op(0, 'read', 5, 20, { outcome: 'info' })];
    expect(check(specs).valid).toBe(true);
    const result = check([...specs.slice(0, 2), op(0, 'read', 4, 20)]);
    expect(result.valid).toBe(false);
    expect(result.anomalies).toHaveLength(1);
    expect(result.anomalies[0]).toMatchObject({
      type: 'nonmonotonic-read',
      message: 'process 0 read 4 (operation 4), although it had read 6 before (operation 2)',
      ops: [2, 4],
      rulesOut: ['monotonic-reads'],
    });
  });

  it('are invalid when an increment returns no more than an earlier observation', () => {
    const specs = [op(0, 'read', 5, 0), op(0, 'inc', 5, 10)];
    expect(check(specs).anomalies[0]!.message).toBe(
      'process 0 raised the counter to 5 (operation 2), although it had read 5 before (operation 0)',
    );
    expect(check([specs[0]!, op(0, 'inc', 6, 10)]).valid).toBe(true);
    // With an amount, the completion may only repeat it.
    expect(check([specs[0]!, op(0, 'inc', 1, 10, { value: 1 })]).valid).toBe('unknown');
  });

  it('are checked across processes under real-time order', () => {
    const specs = [op(0, 'read', 5, 0), op(1, 'read', 4, 10), op(2, 'read', 3, 12)];
    expect(check(specs).valid).toBe('unknown');
    const result = check(specs, { order: 'realtime' });
    expect(result.anomalies.map(({ type, ops }) => [type, ops])).toEqual([
      ['stale-read', [0, 2]],
      ['stale-read', [0, 3]],
    ]);
    expect(result.anomalies[0]!.message).toBe(
      'process 1 read 4 (operation 2), although process 0 had read 5 before (operation 0)',
    );
    expect(check([op(0, 'read', 5, 0), op(1, 'read', 4, 3)], { order: 'realtime' }).valid).toBe('unknown');
    expect(check(specs, { order: 'realtime' }, { realtime: false }).valid).toBe('unknown');
  });

  it('are checked by key', () => {
    const specs = [op(0, 'read', 5, 0, { key: 'a' }), op(0, 'read', 1, 10, { key: 'b' })];
    expect(check(specs).valid).toBe('unknown');
    const wrong = check([...specs, op(0, 'read', 4, 20, { key: 'a' })]);
    expect(wrong.anomalies[0]).toMatchObject({ key: 'a' });
    expect(wrong.anomalies[0]!.message).toMatch(/^key a: process 0 read 4/);
  });

  it('agree with every pair of operations', () => expectAgreement(fuzz, { runs: 300 }));
});

describe('monotonic rows', () => {
  const row = (value: number, timestamp: number | string) => ({ value, timestamp });

  it('are valid in timestamp order', () => {
    const specs = [
      op(0, 'add', row(1, 10), 0),
      op(1, 'add', null, 10),
      op(2, 'read', [row(2, 20), row(1, 10), [3, 20]], 20),
    ];
    const result = check(specs);
    expect(result).toMatchObject({ valid: true, stats: { tableReads: 1, rows: 3 } });
    expect(result.summary).toBe('1 read with 3 rows: nothing goes backwards');
  });

  it('are invalid when a later timestamp has a smaller value', () => {
    const specs = [
      op(0, 'add', row(2, 10), 0),
      op(1, 'add', row(1, 20), 0),
      op(2, 'read', [row(2, 10), row(1, 20)], 20),
    ];
    const result = check(specs);
    expect(result.anomalies[0]).toMatchObject({ type: 'timestamp-inversion', ops: [0, 1, 4] });
    expect(result.anomalies[0]!.message).toMatch(
      /value 2 with timestamp 10, and the smaller value 1 with the later timestamp 20$/,
    );
    const sameTime = check([op(2, 'read', [row(2, 10), row(1, 10)], 20)]);
    expect(sameTime.valid).toBe(true);
  });

  it('are invalid when one is duplicated or lost', () => {
    const twice = check([op(0, 'add', row(1, 10), 0), op(2, 'read', [row(1, 10), row(1, 11)], 20)]);
    expect(twice.anomalies[0]).toMatchObject({ type: 'duplicate-row', ops: [0, 2] });
    const added = op(0, 'add', row(1, 10), 0);
    const gone = [added, op(1, 'read', [row(1, 10)], 10), op(2, 'read', [row(2, 20)], 20)];
    expect(check(gone).anomalies[0]).toMatchObject({ type: 'lost-row', ops: [0, 4] });
    expect(check(gone.slice(0, 2)).valid).toBe(true);
    expect(check([op(1, 'read', [], 3), added]).valid).toBe(true);
    expect(check(gone, {}, { realtime: false }).valid).toBe(true);
  });

  it('may have timestamps beyond double precision', () => {
    const specs = (a: string, b: string) => [op(2, 'read', [row(1, a), row(2, b)], 20)];
    expect(check(specs('1508000000000000000.0000000002', '1508000000000000000.000000001')).valid).toBe(true);
    expect(check(specs('1508000000000000001', '1508000000000000000.5')).valid).toBe(false);
    expect(compareStamps('1.50', '1.5')).toBe(0);
    expect(compareStamps('2', 10)).toBeLessThan(0);
  });
});

describe('monotonic', () => {
  it('is unknown for malformed values', () => {
    expect(check([op(0, 'inc', null, 0)]).valid).toBe('unknown');
    expect(check([op(0, 'read', 'x', 0)]).summary).toBe(
      'operation 0, a read, returned "x", which is neither a number nor a list of rows',
    );
    expect(check([op(0, 'read', [[1]], 0)]).summary).toMatch(
      /returned the row \[1\], which is not \{value, timestamp\}$/,
    );
    expect(check([op(0, 'read', 1, 0), op(0, 'add', 7, 10)]).summary).toMatch(
      /^operation 2, an add, returned 7/,
    );
    expect(check([op(0, 'read', 1, 0), op(0, 'inc', null, 10, { value: -1 })]).valid).toBe('unknown');
    expect(check([op(0, 'read', 1, 0), op(0, 'reset', null, 10)]).summary).toMatch(/may decrease the value$/);
    expect(
      check([op(0, 'read', 1, 0), op(0, 'read', 1, 20), op(0, 'reset', null, 10, { outcome: 'fail' })]).valid,
    ).toBe(true);
  });

  it('is suggested for increments and reads', () => {
    expect(plugin.suggest!(historyOf([op(0, 'inc', 1, 0), op(0, 'read', 1, 10)]))).toEqual({
      order: 'realtime',
    });
    expect(plugin.suggest!(historyOf([op(0, 'read', 1, 10)]))).toBeUndefined();
    expect(() => plugin.create({ order: 'none' })).toThrow(BadInputError);
    expect(plugin.create({ order: 'realtime' }).name).toBe('monotonic');
  });
});
