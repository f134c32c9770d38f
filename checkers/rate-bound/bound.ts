/**
 * A rate limiter's guarantee. A token bucket holds up to `burst` permits, starts full and refills at
 * `ratePerS`, so any interval of t seconds grants at most burst + rate x t. A sliding window grants at most
 * `limit` in any interval shorter than `windowMs`.
 */
import type { Requests } from './requests.ts';

export type Bound =
  | { readonly kind: 'bucket'; readonly ratePerS: number; readonly burst: number }
  | { readonly kind: 'window'; readonly limit: number; readonly windowMs: number };

/** Fields that define the bound, in options and in request values. */
export const BOUND_FIELDS = ['ratePerS', 'burst', 'limit', 'windowMs'] as const;

/** Undefined if the fields define no bound; an error message if they are invalid. */
export function boundOf(fields: Readonly<Record<string, unknown>>): Bound | string | undefined {
  const given = BOUND_FIELDS.filter((name) => fields[name] !== undefined);
  if (given.length === 0) return undefined;
  for (const name of given) {
    const value = fields[name];
    const fits = typeof value === 'number' && Number.isFinite(value) && value > 0;
    if (!fits) return `${name} must be a positive number, not ${JSON.stringify(value)}`;
  }
  const { ratePerS, burst, limit, windowMs } = fields as Readonly<Record<string, number>>;
  const names = given.join(' ');
  if (names === 'ratePerS burst') return { kind: 'bucket', ratePerS: ratePerS!, burst: burst! };
  if (names === 'limit windowMs') return { kind: 'window', limit: limit!, windowMs: windowMs! };
  return `a bound is ratePerS and burst, or limit and windowMs, not ${given.join(' and ')}`;
}

export function sameBound(a: Bound, b: Bound): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

export function boundText(bound: Bound): string {
  if (bound.kind === 'window') return `${bound.limit} in ${bound.windowMs} ms`;
  return `${bound.ratePerS} per second with a burst of ${bound.burst}`;
}

/** The requests and parameters against which one limiter is checked. */
export interface Limiter {
  readonly requests: Requests;
  readonly bound: Bound;
  /** Fraction by which the bound may be exceeded: 0.001 for a limiter that is 99.9 % accurate. */
  readonly toleranceRatio: number;
}

/** The allowance for rounding in a refill. It stays below one permit as long as a number can resolve one. */
export function roundingAllowance(permits: number): number {
  return Math.max(Math.min(1e-9 * Math.max(1, permits), 0.5), 4 * Number.EPSILON * permits);
}
