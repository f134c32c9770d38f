/** Sums in which integers stay exact beyond 2^53. A sum with a fraction is an ordinary floating-point sum. */

/** A bigint only where a number would be rounded. */
export type Sum = number | bigint;

function isInteger(sum: Sum): boolean {
  return typeof sum === 'bigint' || Number.isInteger(sum);
}

export function plus(a: Sum, b: Sum): Sum {
  if (typeof a === 'number' && typeof b === 'number' && Number.isSafeInteger(a + b)) return a + b;
  if (!isInteger(a) || !isInteger(b)) return Number(a) + Number(b);
  const exact = BigInt(a) + BigInt(b);
  return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact;
}

/** How far an integer may have been rounded before it reached the history. It is 0 below 2^53. */
export function representationError(integer: number): number {
  return Math.abs(integer) <= Number.MAX_SAFE_INTEGER ? 0 : Number.EPSILON * Math.abs(integer);
}
