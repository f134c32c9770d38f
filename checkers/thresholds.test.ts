import { describe, expect, it } from 'vitest';
import { contextOf, historyOf } from './testing/history.ts';
import { type ThresholdsOptions, thresholds } from './thresholds.ts';

/** Three of four operations succeed. The element is missing until 40 ms after its add. */
const HISTORY = historyOf([
  { process: 0, f: 'add', value: 1, fromMs: 0, toMs: 10 },
  { process: 1, f: 'read', output: [], fromMs: 50, toMs: 51 },
  { process: 2, f: 'read', outcome: 'info', error: 'timeout', fromMs: 60, toMs: 70 },
  { process: 1, f: 'read', output: [1], fromMs: 80, toMs: 81 },
]);

const check = (options: ThresholdsOptions) => thresholds(options).check(HISTORY, contextOf());

describe('thresholds', () => {
  it('is valid exactly at the limits', () => {
    expect(check({ availability: 0.75, medianLatencyMs: 40, maxLatencyMs: 40 }).valid).toBe(true);
  });

  it('names the first operation that did not succeed', () => {
    expect(check({ availability: 0.76 }).anomalies).toMatchObject([{ type: 'low-availability', ops: [4] }]);
  });

  it.each([{ medianLatencyMs: 39 }, { maxLatencyMs: 39 }])('reports %j', (limit) => {
    expect(check(limit).anomalies).toMatchObject([
      { type: 'high-latency', message: expect.stringContaining('is 40 ms, and the limit is 39 ms') },
    ]);
  });

  it('is unknown if there is no latency to compare', () => {
    const history = historyOf([{ process: 0, f: 'add', value: 1, fromMs: 0, toMs: 1 }]);
    expect(thresholds({ maxLatencyMs: 5 }).check(history, contextOf()).valid).toBe('unknown');
  });
});
