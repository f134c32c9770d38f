/** The local stores of one job on one node, which are kept open from one attempt to the next. */
import type { DurableEnv } from '../../../src/index.ts';
import { ChangelogStore } from './changelog-store.ts';

/** How a job's memory budget on a node is divided. The stores' indexes are taken from the cache. */
export const SHARES = { cache: 5 / 8, writeBuffers: 1 / 4, timers: 1 / 8 } as const;

export class LocalStores {
  readonly env: DurableEnv;
  readonly memoryBytes: number;
  readonly #diskId: number;
  /** By the partition of the job's own changelog, which is unique in the cluster. */
  readonly #stores = new Map<number, ChangelogStore>();
  #onDamage = (_why: string): void => {};

  constructor(env: DurableEnv, memoryBytes: number, diskId: number) {
    this.env = env;
    this.memoryBytes = memoryBytes;
    this.#diskId = diskId;
  }

  /** Gives an attempt its stores, and closes the others. Their files stay, in case their groups return. */
  assign(partitions: readonly number[], onDamage: (why: string) => void): ChangelogStore[] {
    this.#onDamage = onDamage;
    for (const [partition, { store }] of this.#stores)
      if (!partitions.includes(partition)) {
        store.close();
        this.#stores.delete(partition);
      }
    return partitions.map((partition) => this.#stores.get(partition) ?? this.#open(partition));
  }

  #open(partition: number): ChangelogStore {
    const store = new ChangelogStore(this.env, {
      name: `state-${partition}`,
      diskId: this.#diskId,
      bufferBytes: () => (this.memoryBytes * SHARES.writeBuffers) / this.#stores.size,
      onDamage: (why) => this.#onDamage(why),
    });
    this.#stores.set(partition, store);
    return store;
  }
}
