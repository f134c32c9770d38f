/** How much evidence an outage needs, and how it is reported. */
import type { Anomaly, CheckResult } from '../../src/index.ts';
import { NS_PER_MS, type Request } from './requests.ts';

/** How long an outage may last while no fault is active. */
export const DEFAULT_BOUND_MS = 10_000;
/** A function must have been invoked this often before its silence counts. */
export const REQUESTS_MIN = 3;
/** The part of the bound that the history must cover: a run stops its load at about the end of the bound. */
export const OBSERVED_RATIO = 0.8;
/** The part of the bound in which the requests must start. */
export const EARLY_RATIO = 0.5;
/** A run that ends with this long a series of failures has not shown that the system is live. */
export const FAILING_NS_MAX = 3e9;
const WITNESS_OPS_MAX = 8;

export type Finding = Pick<CheckResult, 'valid' | 'summary' | 'anomalies'>;

export function unknown(summary: string): Finding {
  return { valid: 'unknown', summary, anomalies: [] };
}

export function invalid(anomalies: readonly Anomaly[]): Finding {
  return { valid: false, summary: anomalies[0]!.message, anomalies };
}

/**
 * Whether clients waited for the system both early and late within the bound. A single lost request is no
 * outage, and a request that was abandoned early says nothing about the rest of the bound.
 */
export function spansBound(requests: readonly Request[], beginNs: number, boundNs: number): boolean {
  const at = (ratio: number) => beginNs + ratio * boundNs;
  const waitsLate = requests.some(
    (each) => each.invokedNs <= at(1) && each.completedNs >= at(OBSERVED_RATIO),
  );
  return waitsLate && requests[0]!.invokedNs <= at(EARLY_RATIO);
}

export function witnessOf(requests: readonly Request[]): number[] {
  return requests.slice(0, WITNESS_OPS_MAX).map(({ index }) => index);
}

export function seconds(ns: number): string {
  return `${Math.round(ns / NS_PER_MS) / 1000} s`;
}
