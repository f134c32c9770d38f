/**
 * What consecutive real runs of one command share, so that only the first run pays for it: images, the
 * results of checks, and idle containers.
 */

export class RunSeries {
  /** Whether a run may start while earlier ones are in flight. See `Deployment.overlapObstacle`. */
  readonly overlaps: boolean;
  readonly #values = new Map<string, Promise<unknown>>();
  readonly #removals: (() => Promise<void>)[] = [];

  constructor(overlaps = false) {
    this.overlaps = overlaps;
  }

  /** The value that another run has made under this key, or is making. A failure is not shared. */
  async shared<T>(key: string, make: () => Promise<T>, remove?: (value: T) => Promise<void>): Promise<T> {
    const known = this.#values.get(key) as Promise<T> | undefined;
    if (known !== undefined) return known.catch(() => this.shared(key, make, remove));
    const making = make().catch((error: unknown) => {
      this.#values.delete(key);
      throw error;
    });
    this.#values.set(key, making);
    const value = await making;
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
