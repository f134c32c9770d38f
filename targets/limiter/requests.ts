/**
 * Rate limit requests and replies. A request may be subject to several limits, such as those of its tenant,
 * user and route. Its cost is charged to all of them or to none.
 */
import { type Codec, wire } from '../../src/index.ts';
import { capacityOf, type Limit, limit, limitError } from './limits.ts';

const { flag, float, list, record, text, uint } = wire;

export interface Claim {
  readonly key: string;
  readonly limit: Limit;
}

export interface PermitRequest {
  readonly id: number;
  /** Permits charged to each of its limits. */
  readonly cost: number;
  /** Allows a node that cannot reach the coordinator to decide locally, within its share of the limit. */
  readonly mayShare: boolean;
  readonly claims: readonly Claim[];
}

/**
 * `unavailable`: no decision was reached and no permit was granted. `unknown`: a quota may have been charged.
 * `impossible`: the cost exceeds a limit's capacity, or the request is invalid.
 */
export type Outcome = 'granted' | 'denied' | 'unavailable' | 'unknown' | 'impossible';

export interface Decision {
  readonly id: number;
  readonly outcome: Outcome;
  /** Retry-after hint: an earlier retry cannot succeed. */
  readonly retryMs: number;
}

export const claim: Codec<Claim> = record<Claim>({ key: text, limit });

export const request: Codec<PermitRequest> = record<PermitRequest>({
  id: uint,
  cost: uint,
  mayShare: flag,
  claims: list(claim),
});

export const decision: Codec<Decision> = record<Decision>({
  id: uint,
  outcome: wire.oneOf<Outcome>(['granted', 'denied', 'unavailable', 'unknown', 'impossible']),
  retryMs: float,
});

/** The reason why the request can never be granted; null if it can be. */
export function requestError({ cost, claims }: Pick<PermitRequest, 'cost' | 'claims'>): string | null {
  if (!Number.isSafeInteger(cost) || cost < 1) return `the cost must be a positive integer, not ${cost}`;
  if (claims.length === 0) return 'a request needs at least one limit';
  if (claims.length > 1 && new Set(claims.map(({ key }) => key)).size < claims.length)
    return 'a request names the same limit twice';
  for (const { key, limit } of claims) {
    const error = limitError(limit);
    if (error !== null) return `the limit ${key}: ${error}`;
    if (cost > capacityOf(limit))
      return `the cost of ${cost} exceeds the capacity of ${key}: ${capacityOf(limit)}`;
  }
  return null;
}
