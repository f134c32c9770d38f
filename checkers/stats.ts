/**
 * Counts, rates and latencies per function. The verdict concerns only the test itself: a function that never
 * succeeded was not tested, whatever the other checkers report.
 */
import {
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type History,
  isRejection,
  NEMESIS_PROCESS,
  NONE,
  operationAccess,
  TYPE,
  withExamined,
} from '../src/index.ts';
import { parseOptions } from './lib/options.ts';
import { counted, listed, msOf } from './lib/wording.ts';

const NAME = 'stats';

/** Writes alone, or reads alone, test nothing. */
const REMAINING_FUNCTIONS_MIN = 2;

/** Options of `stats`. */
export interface StatsOptions {
  /** A client may leave out a function, by failing its operations with `not-supported`. Default: false. */
  readonly allowsUnsupported?: boolean;
}

export function stats({ allowsUnsupported = false }: StatsOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: {},
    curableByWaiting: [],
    check: (history) => check(history, allowsUnsupported),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'counts, rates and latencies of operations; every function must have succeeded at least once',
  anomalies: {},
  create(options) {
    parseOptions(NAME, options, {});
    return stats();
  },
};
export default plugin;

interface Tally {
  ok: number;
  fail: number;
  info: number;
  readonly latenciesNs: number[];
  readonly errors: Record<string, number>;
}

function tallyByF(history: History): Map<string, Tally> {
  const { type, process, pair, timeNs } = history.columns();
  const tallies = new Map<string, Tally>();
  for (let i = 0; i < history.length; i++) {
    if (type[i] !== TYPE.invoke || process[i] === NEMESIS_PROCESS) continue;
    const f = history.fAt(i);
    const tally = tallies.get(f) ?? { ok: 0, fail: 0, info: 0, latenciesNs: [], errors: {} };
    tallies.set(f, tally);
    const outcome = history.outcomeOf(i);
    const completion = pair[i]!;
    tally[outcome]++;
    if (outcome === 'ok') tally.latenciesNs.push(timeNs[completion]! - timeNs[i]!);
    const error = completion === NONE ? undefined : history.errorAt(completion);
    if (error !== undefined) tally.errors[error] = (tally.errors[error] ?? 0) + 1;
  }
  return tallies;
}

/** Nearest-rank quantiles in milliseconds; null if nothing succeeded. */
function latencyMs(latenciesNs: readonly number[]) {
  if (latenciesNs.length === 0) return null;
  const sorted = Float64Array.from(latenciesNs).sort();
  const at = (ratio: number) => msOf(sorted[Math.max(0, Math.ceil(ratio * sorted.length) - 1)]!);
  return { p50: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1) };
}

function summed(tallies: readonly Tally[]) {
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const { ok, fail, info } of tallies) {
    counts.ok += ok;
    counts.fail += fail;
    counts.info += info;
  }
  return { ...counts, count: counts.ok + counts.fail + counts.info };
}

function perSecond(count: number, durationMs: number): number | null {
  return durationMs > 0 ? Math.round((count * 1e6) / durationMs) / 1e3 : null;
}

function metrics(tallies: readonly Tally[], durationMs: number) {
  const { count, ok, fail, info } = summed(tallies);
  const latenciesNs = tallies.flatMap((tally) => tally.latenciesNs);
  return {
    count,
    ok,
    fail,
    info,
    okRatio: count > 0 ? Math.round((1e4 * ok) / count) / 1e4 : null,
    perSecond: perSecond(count, durationMs),
    okPerSecond: perSecond(ok, durationMs),
    latencyMs: latencyMs(latenciesNs),
  };
}

function check(history: History, allowsUnsupported: boolean): CheckResult {
  const tallies = tallyByF(history);
  const durationMs =
    history.length > 0 ? msOf(history.timeNsAt(history.length - 1) - history.timeNsAt(0)) : 0;
  const all = metrics([...tallies.values()], durationMs);
  const byF = Object.fromEntries(
    [...tallies].map(([f, tally]) => [f, { ...metrics([tally], durationMs), errors: tally.errors }]),
  );
  const never = [...tallies].filter(([, tally]) => tally.ok === 0).map(([f]) => f);
  const mayOmit = allowsUnsupported && tallies.size - never.length >= REMAINING_FUNCTIONS_MIN;
  // Without a read, a system that acknowledges every update and stores none would pass.
  const reads = [...tallies.keys()].filter(
    (f) => operationAccess(history.accesses, f, () => null) === 'read',
  );
  const required = reads.every((f) => never.includes(f)) ? reads : [];
  const omitted = mayOmit ? never.filter((f) => !required.includes(f) && isUnsupported(tallies.get(f)!)) : [];
  const untested = never.filter((f) => !omitted.includes(f));
  const note = omitted.length === 0 ? '' : `; not supported, and so not tested: ${listed(omitted)}`;
  const result: CheckResult = {
    checker: NAME,
    valid: untested.length === 0 ? true : 'unknown',
    summary: summaryOf(all, untested) + note,
    anomalies: [],
    stats: { durationMs, ...all, byF, ...(untested.length > 0 && { untested }) },
  };
  return withExamined(result, { count: all.count, unit: 'client operations' });
}

/** Under faults, some operations fail before they reach the code that would reject them. */
function isUnsupported({ errors }: Tally): boolean {
  return 'not-supported' in errors && !Object.keys(errors).some(isRejection);
}

function summaryOf(all: ReturnType<typeof metrics>, never: readonly string[]): string {
  if (never.length > 0)
    return `${listed(never)} never succeeded, so what ${never.length === 1 ? 'it promises' : 'they promise'} was not tested`;
  return `${counted(all.count, 'operation')}: ${all.ok} ok, ${all.fail} fail, ${all.info} info`;
}
