/**
 * How many owners must take part. While a partition changes hands its owners are two groups, and what most
 * of them must have, most of either must have: so those who know only one of them cannot miss it.
 */
import type { Group } from './ring.ts';

/** Most of the owners, whatever their number. */
export const MOST = 0;

/** Of a group of this size; `copies` is a number of replicas, or `MOST`. */
function wantedOf(copies: number, size: number): number {
  return copies === MOST ? Math.floor(size / 2) + 1 : Math.min(copies, size);
}

/**
 * Whether the owners for which `has` is true are enough, together with so many substitutes. One replica may
 * be any.
 */
export function isEnough(
  groups: readonly Group[],
  copies: number,
  has: (node: number) => boolean,
  substitutes = 0,
): boolean {
  for (const group of groups) {
    let count = substitutes;
    const wanted = wantedOf(copies, group.length);
    for (let i = 0; i < group.length && count < wanted; i++) if (has(group[i]!)) count++;
    if (count < wanted) return false;
    if (copies === 1) break;
  }
  return true;
}
