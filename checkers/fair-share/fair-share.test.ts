import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../src/index.ts';
import { contextOf, faultOf, historyOf, type OpSpec } from '../testing/history.ts';
import { fairShare } from './index.ts';

/** What red and blue have, in tenths of the cluster; both want more. */
type Tenths = readonly [red: number, blue: number];

function sample(atMs: number, [red, blue]: Tenths, blueWants = true, weight = 1): OpSpec {
  const output = [
    { name: 'red', weight: 1, share: red / 10, next: 0.1 },
    { name: 'blue', weight, share: blue / 10, next: blueWants ? 0.1 : 0 },
  ];
  return { process: 0, f: 'shares', output, fromMs: atMs, toMs: atMs + 1 };
}

/** A sample every half second. */
function check(tenths: readonly Tenths[], ...more: [blueWants?: boolean, weight?: number]): CheckResult {
  const specs = tenths.map((each, i) => sample(500 * i, each, ...more));
  return fairShare().check(historyOf(specs), contextOf());
}

const repeated = (tenths: Tenths, times: number) => Array.from({ length: times }, () => tenths);

describe('fair-share', () => {
  it('is valid when shares are equal to within one job', () => {
    expect(check(repeated([5, 5], 20))).toMatchObject({ valid: true, stats: { fairness: { mean: 1 } } });
    expect(check(repeated([5, 4], 20)).valid).toBe(true);
    expect(check(repeated([3, 6], 20), true, 2).valid).toBe(true);
  });

  it('finds a tenant that is starved for too long', () => {
    const result = check(repeated([9, 1], 20));
    expect(result).toMatchObject({ valid: false, anomalies: [{ type: 'unfair-share' }] });
    expect(result.anomalies[0]!.message).toBe(
      'blue was below its share for 9.5 s while red exceeded its own',
    );
    expect(check(repeated([5, 5], 20), true, 3).valid).toBe(false);
  });

  it('allows brief imbalance, and imbalance without demand', () => {
    const fair: Tenths = [5, 5];
    const tenths = [...repeated([9, 1], 9), fair, ...repeated([9, 1], 9), fair];
    expect(check(tenths)).toMatchObject({ valid: true, stats: { longestMs: 4000 } });
    expect(check(repeated([9, 1], 20), false).valid).toBe(true);
  });

  it('restarts the clock at each fault, and keeps counting while it lasts', () => {
    const history = historyOf(repeated([9, 1], 20).map((each, i) => sample(500 * i, each)));
    const validWith = (atMs: number) =>
      fairShare().check(history, contextOf({ faults: [faultOf(atMs, 10_000)] })).valid;
    expect([validWith(4700), validWith(1200)]).toEqual([true, false]);
  });

  it('ignores periods without samples', () => {
    const specs = [0, 400, 8000, 8400].map((atMs) => sample(atMs, [9, 1]));
    expect(fairShare().check(historyOf(specs), contextOf()).valid).toBe(true);
    expect(fairShare().check(historyOf([{ ...specs[0]!, output: 1 }]), contextOf()).valid).toBe('unknown');
  });

  it('plots the share of each tenant', () => {
    const [plot] = check(repeated([9, 1], 4)).plots!;
    expect(plot!.lines.map(({ name, points }) => [name, points[0]])).toEqual([
      ['red', [0, 90]],
      ['blue', [0, 10]],
    ]);
  });
});
