/**
 * Limit definitions. A token bucket holds up to `burst` permits and refills at `ratePerS` per second. A
 * sliding window admits at most `limit` in any interval of `windowMs`. Each request carries its limits, so
 * they need no prior configuration.
 */
import { type Codec, wire } from '../../src/index.ts';

const { float, record, uint, union } = wire;

export type BucketLimit = { readonly kind: 'bucket'; readonly ratePerS: number; readonly burst: number };
export type WindowLimit = { readonly kind: 'window'; readonly limit: number; readonly windowMs: number };
export type Limit = BucketLimit | WindowLimit;

export const limit: Codec<Limit> = union<Limit>({
  bucket: record({ ratePerS: float, burst: uint }),
  window: record({ limit: uint, windowMs: float }),
});

/** A limit that takes longer than this to refill must survive coordinator failover. */
const LONG_LIVED_MS = 10_000;

/** Whether the limit is long-lived, like a monthly quota. Its charges are made durable before the grant. */
export function isLongLived(of: Limit): boolean {
  return (of.kind === 'window' ? of.windowMs : (1000 * of.burst) / of.ratePerS) > LONG_LIVED_MS;
}

/** The largest cost that one request can have. */
export function capacityOf(of: Limit): number {
  return of.kind === 'bucket' ? of.burst : of.limit;
}

export function sameLimit(a: Limit, b: Limit): boolean {
  if (a.kind === 'bucket') return b.kind === 'bucket' && a.ratePerS === b.ratePerS && a.burst === b.burst;
  return b.kind === 'window' && a.limit === b.limit && a.windowMs === b.windowMs;
}

/** Returns an error message if the limit is invalid, otherwise null. */
export function limitError(of: Limit): string | null {
  const capacity = capacityOf(of);
  const period = of.kind === 'bucket' ? of.ratePerS : of.windowMs;
  if (Number.isSafeInteger(capacity) && capacity > 0 && Number.isFinite(period) && period > 0) return null;
  const [capacityName, periodName] = of.kind === 'bucket' ? ['burst', 'ratePerS'] : ['limit', 'windowMs'];
  if (!Number.isSafeInteger(capacity) || capacity <= 0)
    return `${capacityName} must be a positive integer, not ${capacity}`;
  return `${periodName} must be a positive number, not ${period}`;
}
