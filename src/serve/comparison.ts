/** Compares two runs: their scenarios, metrics, verdicts and faults. */

import type { Scenario } from '../core/scenario.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import type { RunSummary } from '../views/run-summary.ts';
import type { Difference, RunComparison } from '../views/site.ts';
import { listOf, recordOf } from './summary.ts';

/** One of the two runs; `result` is null if it did not finish. */
export interface Side {
  readonly run: RunSummary;
  readonly scenario: Scenario;
  readonly result: RunResult | null;
}

export function comparisonOf(a: Side, b: Side): RunComparison {
  return {
    a: a.run,
    b: b.run,
    scenario: paired(fieldsOf(a.scenario), fieldsOf(b.scenario)).filter(isDifferent),
    figures: paired(metricsOf(a.run), metricsOf(b.run)),
    checkers: paired(verdictsOf(a.result), verdictsOf(b.result)),
    faults: paired(faultsOf(a.result), faultsOf(b.result)),
  };
}

/** Pairs the entries of both maps by name, in insertion order. */
function paired<T>(a: ReadonlyMap<string, T>, b: ReadonlyMap<string, T>): Difference<T>[] {
  const names = new Set([...a.keys(), ...b.keys()]);
  return [...names].map((name) => ({ name, a: a.get(name) ?? null, b: b.get(name) ?? null }));
}

function isDifferent({ a, b }: Difference): boolean {
  return JSON.stringify(a) !== JSON.stringify(b);
}

/** Fields of a scenario, with the target's settings flattened in. */
function fieldsOf(scenario: unknown): Map<string, unknown> {
  const { settings, ...fields } = recordOf(scenario);
  const chosen = Object.entries(recordOf(settings))
    .filter(([, setting]) => recordOf(setting).aliasOf === undefined)
    .map(([name, setting]) => [name, recordOf(setting).value] as const);
  return new Map([...Object.entries(fields), ...chosen]);
}

function metricsOf({ okPerSecond, latencyMs, recoveryMs }: RunSummary): Map<string, number> {
  const { p50 = null, p99 = null } = latencyMs ?? {};
  const metrics = Object.entries({ okPerSecond, latencyMsP50: p50, latencyMsP99: p99, recoveryMs });
  return new Map(metrics.flatMap(([name, value]) => (value === null ? [] : [[name, value]])));
}

function verdictsOf(result: unknown): Map<string, Verdict> {
  const checks = listOf(recordOf(result).results).map(recordOf);
  return new Map(checks.map(({ checker, valid }) => [String(checker), valid as Verdict]));
}

/** By nemesis, how many of its faults took effect. */
function faultsOf(result: unknown): Map<string, number> {
  const counts = new Map<string, number>();
  for (const fault of listOf(recordOf(result).faults).map(recordOf)) {
    const nemesis = String(fault.nemesis);
    const tookEffect = Number(fault.effectCount) > 0;
    counts.set(nemesis, (counts.get(nemesis) ?? 0) + (tookEffect ? 1 : 0));
  }
  return counts;
}
