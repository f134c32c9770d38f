/** Keeps pages small by deterministic, evenly spaced sampling, so that the same run gives the same page. */

/** At most `max` of the items, evenly spread over all of them. */
export function downsample<T>(items: readonly T[], max: number): readonly T[] {
  if (items.length <= max) return items;
  return items.filter(
    (_, i) => Math.floor(((i + 1) * max) / items.length) > Math.floor((i * max) / items.length),
  );
}
