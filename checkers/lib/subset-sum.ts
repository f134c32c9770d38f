/** Decides whether some of a list of integers sum to a target, which is NP-complete, within a step budget. */
import { partitionPoint } from './partition-point.ts';

const STEPS_MAX = 5000;
/** The search recurses once for each member of a subset. */
const DEPTH_MAX = 500;
/** The widest range of sums that is enumerated. */
const SPAN_MAX = 1 << 22;

/** For many queries on the same amounts. The function returns false only if no subset sums to the target. */
export function subsetSumsOf(amounts: readonly number[]): (target: number) => boolean {
  const low = amounts.reduce((sum, amount) => sum + Math.min(0, amount), 0);
  const high = amounts.reduce((sum, amount) => sum + Math.max(0, amount), 0);
  if (high - low > SPAN_MAX) return (target) => hasSubsetSum(amounts, target) !== false;
  // Bit i is set if low + i is the sum of a subset.
  const possible = amounts.reduce((bits, amount) => bits | (bits << BigInt(Math.abs(amount))), 1n);
  return (target) => target >= low && ((possible >> BigInt(target - low)) & 1n) === 1n;
}

/** Returns undefined if the budget runs out. The search is fastest if the amounts have similar sizes. */
export function hasSubsetSum(amounts: readonly number[], target: number): boolean | undefined {
  return searchSizes(amounts, target, []);
}

/** Some items whose amounts sum to the target. Undefined if there are none, or if the budget runs out. */
export function subsetWithSum<T>(
  items: readonly T[],
  amountOf: (item: T) => number,
  target: number,
): T[] | undefined {
  const chosen: number[] = [];
  if (searchSizes(items.map(amountOf), target, chosen) !== true) return undefined;
  return items.filter((item) => {
    const at = chosen.indexOf(Math.abs(amountOf(item)));
    if (at >= 0) chosen.splice(at, 1);
    return at >= 0 === amountOf(item) >= 0;
  });
}

/** On success, `chosen` gets the sizes of the positive amounts to include and the negative ones to omit. */
function searchSizes(amounts: readonly number[], target: number, chosen: number[]): boolean | undefined {
  // Omitting a negative amount is the same as including it and adding its magnitude.
  const goal = amounts.reduce((sum, amount) => sum - Math.min(0, amount), target);
  const sizes = new Float64Array(amounts.map(Math.abs)).sort();
  const { length } = sizes;
  const sumBefore = new Float64Array(length + 1);
  for (let i = 0; i < length; i++) sumBefore[i + 1] = sumBefore[i]! + sizes[i]!;
  const sumOfLargest = (count: number): number => sumBefore[length]! - sumBefore[length - count]!;
  // All sizes from index i on are congruent modulo moduli[i], which fixes the remainder of a sum of them.
  const moduli = new Float64Array(length);
  for (let i = length - 2; i >= 0; i--) moduli[i] = gcd(sizes[i + 1]! - sizes[i]!, moduli[i + 1]!);
  let steps = 0;

  /** Whether exactly `count` of the sizes from index `first` on sum to `rest`. */
  function search(first: number, count: number, rest: number): boolean {
    if (count === 0) return rest === 0;
    const least = rest - sumOfLargest(count - 1);
    const start = Math.max(
      first,
      partitionPoint(sizes, (size) => size < least),
    );
    for (let i = start; i + count <= length && ++steps <= STEPS_MAX; i++) {
      if (sumBefore[i + count]! - sumBefore[i]! > rest) return false;
      if (moduli[i]! > 1 && (rest - count * sizes[i]!) % moduli[i]! !== 0) return false;
      if (i > start && sizes[i] === sizes[i - 1]) continue;
      if (!search(i + 1, count - 1, rest - sizes[i]!)) continue;
      chosen.push(sizes[i]!);
      return true;
    }
    return false;
  }

  for (let count = 0; count <= length && sumBefore[count]! <= goal; count++) {
    if (sumOfLargest(count) < goal) continue;
    if (count > DEPTH_MAX) return undefined;
    if (search(0, count, goal)) return true;
  }
  return steps > STEPS_MAX ? undefined : false;
}

function gcd(a: number, b: number): number {
  return b === 0 ? a : gcd(b, a % b);
}
