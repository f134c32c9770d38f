/** What stores are asked to write: the same keys and values for all of them. */

export const KEYS = 10_000;
/** Spread, so that neighbours in time are no neighbours in the store. */
const STRIDE = 7919;

export const VALUE = 'v'.repeat(100);

const nameOf = (place: number) => ['key-', String(place).padStart(12, '0')].join('');
/** Made once: to make them is no work of the store's. */
const NAMES = Array.from({ length: KEYS }, (_, place) => nameOf(place));

/** Of so many keys, each has its turn. */
export function placeOf(number: number, keys: number): number {
  return ((number % keys) * STRIDE) % keys;
}

/** 16 bytes. */
export function keyOf(number: number, keys = KEYS): string {
  const place = placeOf(number, keys);
  return place < KEYS ? NAMES[place]! : nameOf(place);
}

/** Every other operation; and the others in the next round, or only keys would be read that nobody writes. */
export function isRead(number: number): boolean {
  return (number + Math.floor(number / KEYS)) % 2 === 0;
}
