/** A restarted node still has what it promised to keep. A cached copy can hide the loss from clients. */
import type { InvariantMonitor, NodeId, ObservedCluster, RunningNode } from '../../../src/index.ts';
import { Cache } from '../caching/cache.ts';
import type { Unflushed } from '../caching/unflushed.ts';
import type { Change, Message, ToCache, ToStore } from '../messages.ts';
import { isSameValue } from '../same-value.ts';
import type { BackingStore } from '../store/backing-store.ts';

type Program = Cache | BackingStore;

/** The writes and ownerships that one disk of a store has acknowledged. */
class StorePromises {
  /** By cache and request id. */
  readonly #requested = new Map<string, Change>();
  readonly #written = new Map<string, { readonly version: number; readonly value: Uint8Array | null }>();
  /** A removal leaves no version, and can take effect without an acknowledgement. */
  readonly #removable = new Set<string>();
  /** By key, the epoch of an ownership that its cache has not returned. */
  readonly #owned = new Map<string, number>();
  /** A recall can overtake the grant, so a key may be returned first. */
  readonly #returned = new Set<number>();
  #latest = 0;

  onItem(cache: NodeId, item: ToStore): void {
    if (item.kind === 'change') {
      this.#requested.set(`${cache} ${item.id}`, item.change);
      if (item.change.value === null) this.#removable.add(item.change.key);
    } else if (item.kind === 'flush') {
      if (item.isChanged && item.value === null) this.#removable.add(item.key);
      if (item.isLast) this.#returned.add(item.epoch);
    }
  }

  onSendItem(cache: NodeId, item: ToCache): void {
    if (item.kind === 'owned') {
      this.#owned.set(item.key, item.epoch);
      this.#latest = Math.max(this.#latest, item.epoch);
    } else if (item.kind === 'changed') {
      const { id, version } = item;
      const change = this.#requested.get(`${cache} ${id}`);
      this.#requested.delete(`${cache} ${id}`);
      if (change !== undefined && version > 0)
        this.#written.set(change.key, { version, value: change.value });
      this.#latest = Math.max(this.#latest, version);
    }
  }

  lostBy({ records }: BackingStore): string | null {
    if (records.latest < this.#latest) return `the acknowledged version ${this.#latest}`;
    for (const [key, { version, value }] of this.#written) {
      const item = records.get(key);
      const isKept =
        item === undefined
          ? this.#removable.has(key)
          : item.version > version || (item.version === version && isSame(item.value, value));
      if (!isKept) return `the acknowledged write of key ${key} (version ${version})`;
    }
    for (const [key, epoch] of this.#owned)
      if (!this.#returned.has(epoch) && records.ownerOf(key)?.epoch !== epoch)
        return `the record that a cache owns key ${key} for write-behind`;
    return null;
  }
}

/** The write-behind updates that one disk of a cache has synced. */
class CachePromises {
  #durable: readonly [string, Unflushed][] = [];
  /** The journal's contents at positions that are not durable yet; oldest first. */
  #unsynced: { readonly position: number; readonly updates: [string, Unflushed][] }[] = [];
  #position = -1;
  /** By key and epoch, how many updates the store has; by key, the latest epoch that it has granted. */
  readonly #flushed = new Map<string, number>();
  readonly #granted = new Map<string, number>();

  onItem(item: ToCache): void {
    if (item.kind === 'owned')
      this.#granted.set(item.key, Math.max(item.epoch, this.#granted.get(item.key) ?? 0));
    if (item.kind !== 'flushed') return;
    const name = `${item.key} ${item.epoch}`;
    this.#flushed.set(name, Math.max(item.count, this.#flushed.get(name) ?? 0));
  }

  afterTurn({ unflushed }: Cache): void {
    const { position, durable } = unflushed;
    if (position !== this.#position) this.#unsynced.push({ position, updates: [...unflushed.entries()] });
    this.#position = position;
    while (this.#unsynced.length > 0 && this.#unsynced[0]!.position <= durable)
      this.#durable = this.#unsynced.shift()!.updates;
  }

  lostBy({ unflushed }: Cache): string | null {
    // What was recovered need not be synced yet, so it counts as durable only with the next update.
    this.#unsynced = [];
    this.#position = unflushed.position;
    const recovered = new Map(unflushed.entries());
    for (const [key, { epoch, count, value }] of this.#durable) {
      if ((this.#flushed.get(`${key} ${epoch}`) ?? 0) >= count || (this.#granted.get(key) ?? 0) > epoch)
        continue;
      const found = recovered.get(key);
      if (
        found?.epoch !== epoch ||
        found.count < count ||
        (found.count === count && !isSame(found.value, value))
      )
        return `write-behind update ${count} of key ${key}, which it had synced but not yet flushed to the store`;
    }
    return null;
  }
}

function isSame(a: Uint8Array | null, b: Uint8Array | null): boolean {
  return a === null || b === null ? a === b : isSameValue(a, b);
}

export function recovery(cluster: ObservedCluster<Program>): InvariantMonitor<Program, Message> {
  const disks = new Map<NodeId, { losses: number; store: StorePromises; cache: CachePromises }>();
  const recovered = new WeakSet<Program>();
  const diskOf = ({ id, diskLosses: losses }: RunningNode<Program>) => {
    if (disks.get(id)?.losses !== losses)
      disks.set(id, { losses, store: new StorePromises(), cache: new CachePromises() });
    return disks.get(id)!;
  };
  return {
    onMessage(node, from, message) {
      if (message.kind === 'to-store')
        for (const item of message.items) diskOf(node).store.onItem(from, item);
      else if (message.kind === 'to-cache') for (const item of message.items) diskOf(node).cache.onItem(item);
    },
    onSend(node, to, message) {
      if (message.kind === 'to-cache')
        for (const item of message.items) diskOf(node).store.onSendItem(to, item);
    },
    afterTurn(node) {
      const { id, program } = node;
      if (!program.isRunning) return;
      const { store, cache } = diskOf(node);
      if (!recovered.has(program)) {
        recovered.add(program);
        const lost = program instanceof Cache ? cache.lostBy(program) : store.lostBy(program);
        if (lost !== null)
          cluster.fail({ invariant: 'recovery', message: `${id} restarted without ${lost}` });
      } else if (program instanceof Cache) cache.afterTurn(program);
    },
  };
}
