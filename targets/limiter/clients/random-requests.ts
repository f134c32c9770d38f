/** Requests that no workload makes: with limits that change, and with the largest cost. */
import type { Random } from '../../../src/index.ts';
import type { TakeOptions } from '../client/limiter-client.ts';
import type { Limit } from '../limits.ts';

const bucket = (ratePerS: number, burst: number): Limit => ({ kind: 'bucket', ratePerS, burst });
const window = (limit: number, windowMs: number): Limit => ({ kind: 'window', limit, windowMs });
const under = (limit: Limit, cost: number, key: string): TakeOptions => ({ cost, claims: [{ key, limit }] });

const CAPACITIES = [8, 40] as const;
const KEYS = 12;

/** Any two limits of a key differ in their kind, their capacity, their period, or several of these. */
export function validRequest(random: Random, isQuota: boolean): TakeOptions {
  const number = random.chance(0.7) ? random.int(2) : random.int(KEYS);
  const variant = random.chance(0.9) ? number : random.int(8);
  const capacity = CAPACITIES[(variant >> 1) & 1]!;
  const slowness = (variant & 4 ? 2 : 1) * (isQuota ? 200 : 1);
  const limit = variant & 1 ? window(capacity, 60 * slowness) : bucket(100 / slowness, capacity);
  return under(limit, random.pick([1, 1, 1, 2, capacity]), `${isQuota ? 'quota' : 'rate'}-${number}`);
}
