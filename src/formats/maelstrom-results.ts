/** A result as Maelstrom's `results.edn`: the same keys for what both tools measure. */
import type { RunResult } from '../core/verdict/run-result.ts';
import { type CheckResult, mergeVerdicts, type Verdict } from '../core/verdict/verdict.ts';
import { ednText } from './edn-writer.ts';

/** Keys are EDN as they stand. */
type EdnMap = ReadonlyMap<string, unknown>;
type Stats = Readonly<Record<string, unknown>>;
type Counts = Readonly<Record<string, number>>;

/** The checkers that have a section of their own. The others make up `:workload`. */
const GENERAL: readonly string[] = ['stats', 'net', 'unhandled-exceptions', 'thresholds'];
const QUANTILES = { p0: '0', p50: '0.5', p95: '0.95', p99: '0.99', max: '1' } as const;

export function maelstromResults(result: RunResult): string {
  const named = (name: string) => result.results.find(({ checker }) => checker === name);
  const { ok, fail, info } = result.counts;
  const thresholds = named('thresholds');
  const isUnavailable = thresholds?.anomalies.some(({ type }) => type === 'low-availability') === true;
  const [stats, net, exceptions] = [named('stats'), named('net'), named('unhandled-exceptions')];
  const results = keywords({
    exceptions:
      exceptions && keywords({ ...verdict(exceptions.valid), exceptions: exceptions.stats?.groups }),
    stats: stats && statsOf(stats),
    availability: keywords({
      ...verdict(!isUnavailable),
      'ok-fraction': thresholds?.stats?.okFraction ?? ok / Math.max(1, ok + fail + info),
    }),
    net: net && netOf(net),
    thresholds: thresholds && keywords({ ...verdict(thresholds.valid), summary: thresholds.summary }),
    workload: workloadOf(result.results.filter(({ checker }) => !GENERAL.includes(checker))),
    reasons: result.reasons.length === 0 ? undefined : result.reasons,
    ...verdict(result.valid),
  });
  return `${format(results, '')}\n`;
}

function statsOf({ valid, stats = {} }: CheckResult): EdnMap {
  const counts = ({ count, ok, fail, info }: Stats) => ({
    count,
    'ok-count': ok,
    'fail-count': fail,
    'info-count': info,
  });
  const byF = Object.entries((stats.byF ?? {}) as Readonly<Record<string, Counts>>).map(([f, each]) => [
    f,
    keywords({ ...verdict(each.ok === 0 ? 'unknown' : true), ...counts(each) }),
  ]);
  return keywords({ ...verdict(valid), ...counts(stats), 'by-f': keywords(Object.fromEntries(byF)) });
}

function netOf({ valid, stats = {} }: CheckResult): EdnMap {
  const counts = (name: string) => {
    const { sent, received, msgsPerOp } = stats[name] as Counts;
    return keywords({
      'send-count': sent,
      'recv-count': received,
      'msg-count': sent,
      'msgs-per-op': msgsPerOp,
    });
  };
  return keywords({
    all: counts('all'),
    clients: counts('clients'),
    servers: counts('servers'),
    ...verdict(valid),
  });
}

function workloadOf(results: readonly CheckResult[]): EdnMap {
  const set = results.find(({ checker }) => checker === 'set-full')?.stats;
  const anomalies = results
    .flatMap((each) => each.anomalies)
    .map(({ type, message, ops }) => ({ type, message, ops }));
  return keywords({
    ...verdict(mergeVerdicts(results.map(({ valid }) => valid))),
    ...(set && {
      'attempt-count': set.attempted,
      'stable-count': set.stable,
      'lost-count': set.lost,
      'stale-count': set.stale,
      'never-read-count': set.neverRead,
      'stable-latencies': quantilesOf(set.stableLatencyMs as Counts | null),
    }),
    summaries: results.map(({ checker, summary }) => `${checker}: ${summary}`),
    anomalies: anomalies.length === 0 ? undefined : anomalies,
  });
}

function quantilesOf(quantiles: Counts | null): EdnMap | undefined {
  if (quantiles === null) return undefined;
  return new Map(Object.entries(QUANTILES).map(([field, key]) => [key, Math.floor(quantiles[field]!)]));
}

function verdict(valid: Verdict): Stats {
  return { 'valid?': valid === 'unknown' ? Symbol(':unknown') : valid };
}

/** Undefined values are omitted. */
function keywords(fields: Stats): EdnMap {
  return new Map(
    Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [[`:${name}`, value]])),
  );
}

/** One entry per line, so that scripts can find `:msgs-per-op` with grep. */
function format(value: unknown, indent: string): string {
  if (typeof value === 'symbol') return value.description!;
  if (!(value instanceof Map)) return ednText(value);
  const entries = [...(value as EdnMap)].map(
    ([key, each]) => `${key} ${format(each, indent + ' '.repeat(key.length + 2))}`,
  );
  return `{${entries.join(`,\n${indent} `)}}`;
}
