import { describe, expect, it } from 'vitest';
import { BadInputError, type CheckContext, type CheckResult } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { causalReverse } from './index.ts';
import fuzz from './testing/causal-reverse.fuzz.ts';

type Span = readonly [fromMs: number, toMs: number];

const write = (value: unknown, [fromMs, toMs]: Span, more: Partial<OpSpec> = {}): OpSpec => ({
  process: Number(value),
  f: 'write',
  value,
  fromMs,
  toMs,
  ...more,
});

const read = (output: unknown, [fromMs, toMs]: Span, more: Partial<OpSpec> = {}): OpSpec => ({
  process: 100 + fromMs,
  f: 'read',
  output,
  fromMs,
  toMs,
  ...more,
});

function check(specs: readonly OpSpec[], context: Partial<CheckContext> = {}): CheckResult {
  return causalReverse().check(historyOf(specs), contextOf(context));
}

describe('causal-reverse', () => {
  it('is found when a read contains a write but not one that completed before it', () => {
    const result = check([write(1, [0, 10]), write(2, [20, 40]), read([2], [30, 50])]);
    expect(result.valid).toBe(false);
    expect(result.summary).toBe('1 read of 2 writes: 1 causal-reverse');
    expect(result.anomalies[0]).toMatchObject({
      type: 'causal-reverse',
      message:
        "process 130's read (op 3) shows 2 but not 1, although the write of 1 completed at 0.01 s, " +
        'before the write of 2 began at 0.02 s',
      ops: [0, 2, 3],
      rulesOut: ['strict-serializable'],
    });
    expect(result.anomalies[0]!.edges!.map(({ from, type, to }) => [from, type, to])).toEqual([
      [0, 'realtime', 2],
      [2, 'wr', 3],
      [3, 'rw', 0],
    ]);
  });

  it('is absent when the writes overlap, or the first is indeterminate', () => {
    const seesSecond = read([2], [60, 70]);
    expect(check([write(1, [0, 25]), write(2, [20, 40]), seesSecond]).valid).toBe(true);
    expect(check([write(1, [0, 10], { outcome: 'info' }), write(2, [20, 40]), seesSecond]).valid).toBe(true);
    expect(check([write(1, [0, 10], { outcome: 'fail' }), write(2, [20, 40]), seesSecond]).valid).toBe(true);
    expect(
      check([write(1, [0, 10]), write(2, [20, 40]), read([1], [30, 50]), read([], [51, 52])]).valid,
    ).toBe(true);
  });

  it('is found when the second write is indeterminate but was observed', () => {
    const result = check([write(1, [0, 10]), write(2, [20, 40], { outcome: 'info' }), read([2], [60, 70])]);
    expect(result.valid).toBe(false);
  });

  it('names the first missing write and the next observed one', () => {
    const specs = [1, 2, 3, 4, 5].map((value) => write(value, [value * 10, value * 10 + 5]));
    const result = check([...specs, read([1, 4, 5], [90, 91])]);
    expect(result.anomalies.map(({ ops, detail }) => [ops, detail])).toEqual([
      [[2, 6, 10], { missing: 2, seen: 4 }],
    ]);
  });

  it('uses process order when there is no real-time order', () => {
    const specs = [write(1, [0, 10]), write(2, [20, 40]), read([2], [30, 50])];
    expect(check(specs, { realtime: false }).valid).toBe(true);
    const same = specs.map((op) => (op.f === 'write' ? { ...op, process: 7 } : op));
    const result = check(same, { realtime: false });
    expect(result.anomalies[0]).toMatchObject({ rulesOut: ['strong-session-serializable'] });
    expect(result.anomalies[0]!.message).toMatch(/although process 7 wrote 1 before it wrote 2$/);
  });

  it('checks keys independently', () => {
    const specs = [
      write(1, [0, 10], { key: 'a' }),
      write(2, [20, 40], { key: 'b' }),
      read([2], [50, 60], { key: 'b' }),
    ];
    expect(check(specs).valid).toBe(true);
    const wrong = specs.map((op) => ({ ...op, key: 'b' }));
    expect(check(wrong).anomalies[0]!.message).toMatch(/^key b: process 150's read/);
  });

  it('finds values that were never written', () => {
    const result = check([
      write(1, [0, 10], { outcome: 'fail' }),
      read([1, 9, 5], [20, 30]),
      write(5, [40, 50]),
    ]);
    expect(
      result.anomalies.map(({ type, ops, message }) => [type, ops, message.replace(/^.*shows/, 'shows')]),
    ).toEqual([
      ['unwritten-value', [0, 2], 'shows 1, but its write, operation 0, had failed'],
      ['unwritten-value', [2], 'shows 9, but it was never written'],
      ['unwritten-value', [2, 4], 'shows 5, but its write, operation 4, began only later'],
    ]);
  });

  it('is unknown for malformed values', () => {
    const right = read([], [0, 1]);
    expect(check([write(1, [0, 10]), write(1, [20, 30], { process: 5 }), right]).summary).toMatch(
      /^operations \d and \d write the same/,
    );
    expect(check([right, write([1], [0, 10], { process: 0 })]).valid).toBe('unknown');
    expect(check([right, { process: 0, f: 'delete', value: 1, fromMs: 0 }]).summary).toMatch(
      /neither a write nor a read$/,
    );
    expect(check([read(7, [0, 1])]).summary).toBe('operation 0, a read, returned 7, which is not a list');
    expect(check([write(1, [0, 10])]).valid).toBe('unknown');
  });

  it('agrees with a check of every pair of writes', () => expectAgreement(fuzz, { runs: 300 }));

  it('handles reads of twenty thousand writes', () => {
    const specs = Array.from({ length: 20_000 }, (_, i) => write(i, [i, i + 1], { process: i }));
    const all = specs.map((op) => op.value);
    const reads = [all, all.toSpliced(10_000, 1)].map((output, i) =>
      read(output, [30_000 + i, 30_010], { process: 20_000 + i }),
    );
    expect(check([...specs, ...reads]).anomalies.map((anomaly) => anomaly.detail)).toEqual([
      { missing: 10_000, seen: 10_002 },
    ]);
  });

  it('is suggested when reads return lists of written values', () => {
    expect(plugin.suggest!(historyOf([write(1, [0, 1]), read([1], [2, 3])]))).toEqual({});
    expect(plugin.suggest!(historyOf([write(1, [0, 1]), read(1, [2, 3])]))).toBeUndefined();
    expect(() => plugin.create({ realtime: false })).toThrow(BadInputError);
  });
});
