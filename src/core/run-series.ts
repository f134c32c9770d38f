/**
 * What consecutive real runs of one command share, so that only the first run pays for it: images, the
 * results of checks, and idle containers.
 */

export class RunSeries {
  /** Whether a run may start while earlier ones are in flight. See `Deployment.overlapObstacle`. */
  readonly overlaps: boolean;
  readonly #values = new Map<string, unknown>();
  readonly #removals: (() => Promise<void>)[] = [];

  constructor(overlaps = false) {
    this.overlaps = overlaps;
  }

  /** The value that an earlier run has made under this key. A failure is not retained. */
  async shared<T>(key: string, make: () => Promise<T>, remove?: (value: T) => Promise<void>): Promise<T> {
    if (this.#values.has(key)) return this.#values.get(key) as T;
    const value = await make();
    this.#values.set(key, value);
    if (remove !== undefined) this.#removals.push(() => remove(value));
    return value;
  }

  /** Call after the last run. */
  async close(): Promise<void> {
    this.#values.clear();
    await Promise.all(this.#removals.splice(0).map((remove) => remove()));
  }
}

/** A run outside a series always calls `make`. The key is compared as JSON. */
export function oncePerSeries<T>(
  series: RunSeries | undefined,
  key: readonly unknown[],
  make: () => Promise<T>,
): Promise<T> {
  return series === undefined ? make() : series.shared(JSON.stringify(key), make);
}
