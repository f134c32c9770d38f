/**
 * Delta debugging (Zeller and Hildebrandt, TSE 2002): large chunks first, then smaller ones. After a success
 * it continues from the same position and does not restart.
 */

/** Returns the index of the first list that is still interesting, or null. */
export type FirstFailing<T> = (lists: Iterable<readonly T[]>) => Promise<number | null>;

/** Minimizes a list. The result is 1-minimal unless the time ran out. */
export async function minimize<T>(items: readonly T[], firstFailing: FirstFailing<T>): Promise<readonly T[]> {
  let left = items;
  if (left.length === 0 || (await firstFailing([[]])) !== null) return [];
  for (let size = Math.ceil(left.length / 2); ; size = Math.ceil(size / 2)) {
    const before = left.length;
    left = await without(left, size, firstFailing);
    // The last removal may have made another element unnecessary.
    if (size === 1 && left.length === before) return left;
  }
}

/** One pass over the list, which removes each chunk of this size that it can. */
async function without<T>(
  items: readonly T[],
  size: number,
  firstFailing: FirstFailing<T>,
): Promise<readonly T[]> {
  let left = items;
  let at = 0;
  while (at < left.length) {
    const list = left;
    const from = at;
    const index = await firstFailing(cuts(list, from, size));
    if (index === null) break;
    at = from + index * size;
    left = [...list.slice(0, at), ...list.slice(at + size)];
  }
  return left;
}

function* cuts<T>(list: readonly T[], from: number, size: number): Generator<readonly T[]> {
  for (let at = from; at < list.length; at += size) yield [...list.slice(0, at), ...list.slice(at + size)];
}
