/**
 * A copy of a replica's keys in a plain map: the reference model of its store, and of what its disk holds.
 */

import { counted, listed, versionText } from '../../shared/invariants/wording.ts';
import { advanced, covers, NOTHING_SEEN } from '../../shared/version-vector.ts';
import { type KeyState, UNWRITTEN } from '../eventual/key-state.ts';
import { LEAVES, PARTITIONS } from '../eventual/merkle-tree.ts';
import type { Store } from '../eventual/store.ts';
import { Disk, type DurableWrite, type Progress } from './ground-truth.ts';
import type { ObservedReplica } from './observed-replica.ts';

export interface MirroredKey {
  readonly state: KeyState;
  readonly partition: number;
  /** The journal position at the end of the turn that last changed it. */
  readonly position: number;
}

type OnChange = (key: string, before: KeyState, after: KeyState | undefined) => void;

/** Equal for states with the same version vector and the same siblings. */
function signatureOf({ seen, siblings }: KeyState): string {
  return `${seen} ${siblings.map(({ node, seq }) => `${node}:${seq}`)}`;
}

function keysIn(store: Store): string[] {
  const keys: string[] = [];
  for (let partition = 0; partition < PARTITIONS && store.size > 0; partition++) {
    if (store.lastChangeOf(partition) < 0) continue;
    for (let leaf = partition * LEAVES; leaf < (partition + 1) * LEAVES; leaf++)
      if (store.leafAt(leaf) !== undefined) keys.push(...store.keysAt(leaf));
  }
  return keys;
}

export class KeyMirror {
  readonly disk: Disk;
  /** The disk as the previous start left it; undefined if there was none, or the disk is new. */
  readonly previousDisk: Disk | undefined;
  readonly #replica: ObservedReplica;
  readonly #onChange: OnChange;
  readonly #keys = new Map<string, MirroredKey>();
  /** Not durable yet; oldest first. */
  readonly #progress: Progress[] = [];
  readonly #ownWrites: (DurableWrite & { readonly replicaId: number; readonly position: number })[] = [];
  #position: number;
  #latestSeq: number;

  constructor(replica: ObservedReplica, diskLosses: number, onChange: OnChange) {
    const { truth, core } = replica;
    const { store, self, journal } = core;
    this.#replica = replica;
    this.#onChange = onChange;
    this.#position = journal.durable;
    this.#latestSeq = core.latestSeq;
    this.previousDisk = truth.disks[self]?.losses === diskLosses ? truth.disks[self] : undefined;
    this.disk = new Disk(diskLosses);
    this.disk.progress = this.#progressAt(journal.durable);
    truth.disks[self] = this.disk;
    for (const key of keysIn(store)) {
      const state = store.stateOf(key);
      this.#keys.set(key, { state, partition: store.partitionOf(key), position: journal.durable });
      this.disk.keys.set(key, state);
      truth.onDurable(self, key, state.seen);
    }
  }

  get(key: string): MirroredKey | undefined {
    return this.#keys.get(key);
  }

  entries(): Iterable<[string, MirroredKey]> {
    return this.#keys;
  }

  /** Follows the changes of a turn. Only the keys in its message may be written, but any may be removed. */
  update(): void {
    const { core } = this.#replica;
    const { store, journal } = core;
    const { touched } = this.disk;
    if (touched.size > 0) {
      for (const key of touched) this.#refresh(key);
      touched.clear();
    }
    if (store.size !== this.#keys.size) for (const key of [...this.#keys.keys()]) this.#refresh(key);
    if (store.size !== this.#keys.size)
      this.#fail(
        `counts ${counted(store.size, 'key')} in its store, but its writes and removals leave ${this.#keys.size}`,
      );
    if (journal.position === this.#position) return;
    this.#progress.push(this.#progressAt(journal.position));
    this.#position = journal.position;
    this.#latestSeq = core.latestSeq;
  }

  #progressAt(position: number): Progress {
    const { core, parts } = this.#replica;
    const { latestSeq, replicaId, ring } = core;
    const received = parts.streams.inbound.map(({ to }) => to);
    return { position, epoch: ring.epoch, replicaId, latestSeq, received };
  }

  #refresh(key: string): void {
    const { store, journal, replicaId } = this.#replica.core;
    const known = this.#keys.get(key);
    const before = known?.state ?? UNWRITTEN;
    const seen = store.seenOf(key);
    const isRemoved = !covers(seen, before.seen);
    if (!isRemoved && covers(before.seen, seen)) return;
    const { position } = journal;
    if (position === this.#position)
      this.#fail(`changed key ${key} without writing the change to its journal`);
    if (isRemoved) {
      this.#keys.delete(key);
      this.disk.unsynced.push({ key, state: undefined, position });
      this.#onChange(key, before, undefined);
      if (seen.length === 0) return;
    }
    const state = store.stateOf(key);
    const partition = known?.partition ?? store.partitionOf(key);
    this.#keys.set(key, { state, partition, position });
    this.disk.unsynced.push({ key, state, position });
    const seq = seen[replicaId] ?? 0;
    if (seq > this.#latestSeq) this.#ownWrites.push({ seq, key, partition, replicaId, position });
    this.#checkTombstone(key, state);
    this.#checkSiblings(key, state);
    this.#onChange(key, isRemoved ? UNWRITTEN : before, state);
  }

  /** Tells the ground truth what the journal has synced. A turn's records are synced together. */
  markDurable(): void {
    const { truth, core } = this.#replica;
    const { durable } = core.journal;
    const { disk } = this;
    for (const { key, state } of takeUpTo(disk.unsynced, durable)) {
      if (state === undefined) disk.keys.delete(key);
      else {
        disk.keys.set(key, state);
        truth.onDurable(core.self, key, state.seen);
      }
    }
    for (const write of takeUpTo(this.#ownWrites, durable)) truth.writesOf(write.replicaId).push(write);
    for (const progress of takeUpTo(this.#progress, durable)) disk.progress = progress;
  }

  /** True if the replica has, or has had, this write of a peer. */
  hasWrite(replicaId: number, { key, seq }: DurableWrite): boolean {
    const { truth, core } = this.#replica;
    if ((this.#keys.get(key)?.state.seen[replicaId] ?? 0) >= seq) return true;
    return truth.hasStored(core.self, key, advanced(NOTHING_SEEN, replicaId, seq));
  }

  /** No change to one key has damaged another, or the indexes. */
  checkAll(): void {
    const { store } = this.#replica.core;
    if (keysIn(store).sort().join() !== [...this.#keys.keys()].sort().join())
      this.#fail('lists other keys in its Merkle tree than it has stored');
    for (const [key, { state }] of this.#keys) {
      const actual = store.stateOf(key);
      if (signatureOf(actual) !== signatureOf(state))
        this.#fail(
          `reads key ${key} as ${this.#stateText(actual)}, but had stored ${this.#stateText(state)}`,
        );
      this.#checkTombstone(key, state);
    }
  }

  /** Clients take the last sibling for the newest, and digests depend on the order. */
  #checkSiblings(key: string, state: KeyState): void {
    const isValid = state.siblings.every(({ node, seq }, i) => {
      const next = state.siblings[i + 1];
      return (
        seq <= (state.seen[node] ?? 0) && (next === undefined || (next.seq - seq || next.node - node) > 0)
      );
    });
    if (!isValid)
      this.#fail(
        `has siblings of key ${key} that are out of order or outside its version vector: ${this.#stateText(state)}`,
      );
  }

  #stateText({ seen, siblings }: KeyState): string {
    const { writerName } = this.#replica;
    const updates = siblings.map(({ node, seq }) => `update ${seq} of ${writerName(node)}`);
    return `${versionText(seen, writerName)} with ${listed(updates, 'no value')}`;
  }

  #checkTombstone(key: string, { siblings }: KeyState): void {
    if (this.#replica.core.store.tombstones.has(key) !== (siblings.length === 0))
      this.#fail(
        `has ${counted(siblings.length, 'value')} for key ${key}, ` +
          `but ${siblings.length === 0 ? 'does not list' : 'lists'} the key as a tombstone`,
      );
  }

  #fail(what: string): void {
    this.#replica.fail('store-contents', what);
  }
}

const NONE: readonly never[] = [];

function takeUpTo<T extends { readonly position: number }>(queue: T[], durable: number): readonly T[] {
  let count = 0;
  while (count < queue.length && queue[count]!.position <= durable) count++;
  return count === 0 ? NONE : queue.splice(0, count);
}
