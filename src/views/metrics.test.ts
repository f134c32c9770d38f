import { describe, expect, it } from 'vitest';
import { changesIn, type Metrics, medians, metricsOf, trendWith } from './metrics.ts';

const nights = (...values: readonly number[]): Metrics[] => values.map((recoveryMs) => ({ recoveryMs }));

describe('metrics of many runs', () => {
  it('are read from checker statistics, omitting unmeasured ones', () => {
    const of = (checker: string, stats: object) => ({
      checker,
      valid: true,
      summary: '',
      anomalies: [],
      stats,
    });
    const measured = [
      of('stats', { okPerSecond: 90, latencyMs: { p50: 3, p99: 20 } }),
      of('availability', {}),
    ];
    expect(metricsOf(measured as never)).toEqual({ okPerSecond: 90, latencyMsP50: 3, latencyMsP99: 20 });
    expect(metricsOf([])).toEqual({});
  });

  it('are their medians', () => {
    expect(medians([...nights(1, 9, 2), { okPerSecond: 4 }])).toEqual({ recoveryMs: 2, okPerSecond: 4 });
  });
});

describe('a change', () => {
  it('is a value far outside those of earlier suite runs', () => {
    const [change, ...more] = changesIn(nights(100, 110, 95, 105, 102, 400));
    expect(change).toEqual({ name: 'recoveryMs', from: 102, to: 400, isWorse: true });
    expect(more).toEqual([]);
    expect(changesIn(nights(100, 110, 95, 105, 102, 20))).toMatchObject([{ isWorse: false }]);
  });

  it('is not noise, a tiny difference, or based on too few runs', () => {
    expect(changesIn(nights(100, 300, 50, 200, 120, 400))).toEqual([]);
    expect(changesIn(nights(100, 100, 100, 100, 100, 115))).toEqual([]);
    expect(changesIn(nights(100, 100, 100, 100, 900))).toEqual([]);
  });

  it('is a regression for throughput when it falls', () => {
    const trend = [50, 50, 51, 50, 49, 10].map((okPerSecond) => ({ okPerSecond }));
    expect(changesIn(trend)).toMatchObject([{ name: 'okPerSecond', isWorse: true }]);
  });

  it('is measured against recent suite runs only', () => {
    let trend: Metrics[] = [];
    for (let night = 0; night < 50; night++) trend = trendWith(trend, { recoveryMs: night });
    expect(trend).toHaveLength(20);
    expect(trend.at(-1)).toEqual({ recoveryMs: 49 });
  });
});
