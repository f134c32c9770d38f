/**
 * Performance metrics of a run, and outlier detection across suite runs. An outlier is far from the median of
 * the previous runs, in units of their median absolute deviation (Iglewicz and Hoaglin, 1993).
 */
import type { CheckResult } from '../core/verdict/verdict.ts';

/** Metrics by name; those that were not measured are omitted. */
export type Metrics = Readonly<Partial<Record<MetricName, number>>>;

export const METRICS = {
  okPerSecond: { doc: 'operations that succeeded per second', better: 'more' },
  latencyMsP50: { doc: 'latency, median, ms', better: 'less' },
  latencyMsP99: { doc: 'latency, 99th percentile, ms', better: 'less' },
  recoveryMs: { doc: 'longest time from the end of a fault to the next success, ms', better: 'less' },
} as const satisfies Readonly<Record<string, { doc: string; better: 'more' | 'less' }>>;
export type MetricName = keyof typeof METRICS;
export const METRIC_NAMES = Object.keys(METRICS) as readonly MetricName[];

/** The number of previous suite runs needed for a baseline. */
const TREND_RUNS_MIN = 5;
const TREND_RUNS_MAX = 20;
/** Five standard deviations: for normal data, one is 1.4826 median absolute deviations. */
const DEVIATIONS_MIN = 5 * 1.4826;
/** A smaller relative change is ignored, however steady the baseline. */
const RATIO_MIN = 0.2;

/** The metrics that the `stats` and `availability` checkers measured. */
export function metricsOf(results: readonly CheckResult[]): Metrics {
  const statsOf = (name: string) => results.find(({ checker }) => checker === name)?.stats ?? {};
  const { okPerSecond, latencyMs } = statsOf('stats') as {
    readonly okPerSecond?: unknown;
    readonly latencyMs?: { readonly p50?: unknown; readonly p99?: unknown } | null;
  };
  const found = {
    okPerSecond,
    latencyMsP50: latencyMs?.p50,
    latencyMsP99: latencyMs?.p99,
    recoveryMs: (statsOf('availability') as { readonly recoveryMsMax?: unknown }).recoveryMsMax,
  };
  return Object.fromEntries(Object.entries(found).filter(([, value]) => Number.isFinite(value)));
}

/** The median of each metric, over the entries that have it. */
export function medians(all: readonly Metrics[]): Metrics {
  const of = (name: MetricName) => all.flatMap((each) => each[name] ?? []);
  return Object.fromEntries(
    METRIC_NAMES.filter((name) => of(name).length > 0).map((name) => [name, median(of(name))]),
  );
}

/** Appends a suite run to the trend, and drops the oldest beyond the limit. */
export function trendWith(trend: readonly Metrics[], metrics: Metrics): Metrics[] {
  return [...trend, metrics].slice(-TREND_RUNS_MAX);
}

export interface MetricChange {
  readonly name: MetricName;
  /** The baseline. */
  readonly from: number;
  readonly to: number;
  readonly isWorse: boolean;
}

/** The outliers in the last run of a trend. */
export function changesIn(trend: readonly Metrics[]): MetricChange[] {
  return METRIC_NAMES.flatMap((name): MetricChange[] => {
    const to = trend.at(-1)?.[name];
    const before = trend.slice(0, -1).flatMap((each) => each[name] ?? []);
    if (to === undefined || before.length < TREND_RUNS_MIN) return [];
    const from = median(before);
    const deviation = median(before.map((value) => Math.abs(value - from)));
    const distance = Math.abs(to - from);
    if (distance <= DEVIATIONS_MIN * deviation || distance <= RATIO_MIN * Math.abs(from)) return [];
    return [{ name, from, to, isWorse: to < from === (METRICS[name].better === 'more') }];
  });
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

/** @deprecated Use `METRICS`. */
export const FIGURES = METRICS;
