/** The keys and values that all stores are benchmarked with. */

export const KEYS = 10_000;
/** Scattered, so that consecutive writes are not adjacent in the store. */
const STRIDE = 7919;

export const VALUE = 'v'.repeat(100);

const nameOf = (index: number) => ['key-', String(index).padStart(12, '0')].join('');
/** Created once, outside the measurement. */
const NAMES = Array.from({ length: KEYS }, (_, index) => nameOf(index));

/** Cycles through the given number of keys. */
export function keyIndexOf(number: number, keys: number): number {
  return ((number % keys) * STRIDE) % keys;
}

/** 16 bytes. */
export function keyOf(number: number, keys = KEYS): string {
  const index = keyIndexOf(number, keys);
  return index < KEYS ? NAMES[index]! : nameOf(index);
}

/** Every other operation, alternating per round so that every key is both read and written. */
export function isRead(number: number): boolean {
  return (number + Math.floor(number / KEYS)) % 2 === 0;
}
