/**
 * Checks that the probed services of a Compose project recover between faults. The health check at the end
 * of a run misses a service that was stuck until a later fault restarted it.
 */

import type { FaultRecord } from '../core/faults/faults.ts';
import type { History } from '../core/history/history.ts';
import { Liveness } from '../core/liveness/liveness.ts';
import { findOutages } from '../core/liveness/outages.ts';
import type { Scenario } from '../core/scenario.ts';
import type { CommandListing } from '../core/test-command.ts';
import { TRAITS } from '../core/verdict/anomaly-traits.ts';
import type { Anomaly, CheckResult } from '../core/verdict/verdict.ts';
import { warning, withWarnings } from '../core/warnings/warning.ts';
import type { CheckInput } from './analysis.ts';

const NAME = 'service-recovery';
/** A correct service may take this long to reconnect, so a shorter outage gets no warning. */
const RECONNECT_MS = 2000;
/** One start of a service may take this many times as long as another. */
const START_TIME_RATIO = 2;

interface ProbeOutage {
  readonly service: string;
  /** The invocations of the first and the last failed probe. */
  readonly ops: readonly number[];
  readonly fromMs: number;
  readonly toMs: number;
  /** When the last successful probe before the outage began. */
  readonly passedMs: number;
  /** When a probe succeeded again, even under a fault; undefined if none did. */
  readonly recoveredMs: number | undefined;
}

/** A run with no suspicious outage has no result. */
export function recoveryResults(scenario: Scenario, { history, faults }: CheckInput): CheckResult[] {
  const outages = probeOutages(new Liveness(history, faults));
  const limitS = recoveryLimitS(scenario, history);
  const overdue = outages.filter(({ fromMs, toMs }) => toMs - fromMs > limitS * 1000);
  if (overdue.length > 0) {
    const summary = `${servicesOf(overdue).join(', ')} did not recover within ${limitS} s`;
    const anomalies = overdue.map((outage) => anomalyOf(outage, limitS));
    return [{ checker: NAME, valid: false, summary, anomalies }];
  }
  const cured = outages.filter((outage) => wasEndedByRestart(outage, faults));
  if (cured.length === 0) return [];
  const summary = `no outage exceeded the limit of ${limitS} s, but ${described(cured[0]!)}`;
  const hasSchedule = scenario.schedule !== undefined;
  const warnings = servicesOf(cured).map((subject) =>
    warning('recovered-by-restart', { subject, hasSchedule }),
  );
  return [withWarnings<CheckResult>({ checker: NAME, valid: true, summary, anomalies: [] }, warnings)];
}

/** A service that has not passed a probe yet is still starting, and has no outage. */
function probeOutages(liveness: Liveness): ProbeOutage[] {
  return liveness.services().flatMap((part) => {
    const passes = liveness.requests.filter((each) => part.has(each) && part.responds(each));
    const outages = liveness.periods.flatMap((period) => findOutages(part, period));
    return outages.flatMap(({ failed, period }) => {
      const [first, last] = [failed[0], failed.findLast(({ completedNs }) => completedNs <= period.endNs)];
      if (first === undefined || last === undefined || last.invokedNs <= first.completedNs) return [];
      const before = passes.findLastIndex(({ index }) => index < first.index);
      if (before < 0) return [];
      const next = passes[before + 1];
      return {
        service: part.name,
        ops: [first.index, last.index],
        fromMs: first.completedNs / 1e6,
        toMs: last.invokedNs / 1e6,
        passedMs: passes[before]!.invokedNs / 1e6,
        recoveredMs: next && next.completedNs / 1e6,
      };
    });
  });
}

/** The timeout of the health check at the end of the run, or the recovery period if that is longer. */
function recoveryLimitS({ startTimeoutS, settings, recoveryS }: Scenario, history: History): number {
  const declaredS = Math.max(Number(settings?.startTimeoutS?.value ?? Infinity), readyTimeoutS(history));
  return Math.max(startTimeoutS ?? declaredS, recoveryS);
}

function readyTimeoutS(history: History): number {
  for (const { type, f, value } of history)
    if (type === 'ok' && f === 'setup') return (value as CommandListing | null)?.readyTimeoutS ?? 0;
  return 0;
}

function wasEndedByRestart(outage: ProbeOutage, faults: readonly FaultRecord[]): boolean {
  const { service, fromMs, toMs, passedMs, recoveredMs } = outage;
  if (recoveredMs === undefined || toMs - fromMs < RECONNECT_MS) return false;
  const restarts = faults.filter((fault) => hasRestarted(fault, service));
  const cure = restarts.findLast(({ atMs }) => atMs > toMs && atMs < recoveredMs);
  if (cure === undefined) return false;
  const mayBeStarting = restarts.some(({ atMs, untilMs }) => atMs < fromMs && untilMs! > passedMs);
  return !mayBeStarting || toMs - fromMs > START_TIME_RATIO * (recoveredMs - cure.atMs);
}

function hasRestarted(
  { nodes, evidence: { killed, stopped, started } }: FaultRecord,
  service: string,
): boolean {
  return nodes.includes(service) && [killed, stopped, started].flat().includes(service);
}

function anomalyOf(outage: ProbeOutage, limitS: number): Anomaly {
  return {
    type: 'unhealthy',
    ...TRAITS.unhealthy,
    message: `${described(outage)}; the limit is ${limitS} s (if it is only slow, raise --start-timeout)`,
    ops: outage.ops,
    detail: { node: outage.service, atMs: outage.toMs },
  };
}

function described({ service, fromMs, toMs }: ProbeOutage): string {
  const [from, to] = [fromMs, toMs].map((ms) => (ms / 1000).toFixed(1));
  return `service ${service} failed every probe from ${from} s to ${to} s, with no fault active`;
}

function servicesOf(outages: readonly ProbeOutage[]): string[] {
  return [...new Set(outages.map(({ service }) => service))];
}
