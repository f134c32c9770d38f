/** What the simulator knows and no node does: which data each disk has had, across restarts. */
import { covers, joined, NOTHING_SEEN, type VersionVector } from '../../shared/version-vector.ts';
import type { KeyState } from '../eventual/key-state.ts';

/** A write that is durable on its coordinator. */
export interface DurableWrite {
  readonly seq: number;
  readonly key: string;
  readonly partition: number;
}

/** A change of one key at the end of a turn. `state` is undefined if the key was removed. */
export interface KeyChange {
  readonly key: string;
  readonly state: KeyState | undefined;
  readonly position: number;
}

/** How far a replica has got, apart from its keys. */
export interface Progress {
  readonly position: number;
  readonly epoch: number;
  readonly replicaId: number;
  readonly latestSeq: number;
  /** By peer, the end of what it has received of that peer's stream. */
  readonly received: readonly number[];
}

export class Disk {
  readonly keys = new Map<string, KeyState>();
  progress: Progress | null = null;
  /** Journaled, but not durable yet; oldest first. */
  readonly unsynced: KeyChange[] = [];
  /** The keys in the message that the node is handling. It may crash before the turn is observed. */
  readonly touched = new Set<string>();
  /** The value of `diskLosses` that this describes. */
  readonly losses: number;

  constructor(losses: number) {
    this.losses = losses;
  }
}

export class GroundTruth {
  /** By node; undefined before its first start. */
  readonly disks: (Disk | undefined)[] = [];
  /** By node and key, all writes that have ever been durable there. */
  readonly #stored: Map<string, VersionVector>[];
  /** By key, the writes whose tombstone some node has purged. */
  readonly #purged = new Map<string, VersionVector>();
  /** By replica id, in sequence order. */
  readonly #writes: DurableWrite[][] = [];

  constructor(nodes: number) {
    this.#stored = Array.from({ length: nodes }, () => new Map());
  }

  onDurable(node: number, key: string, seen: VersionVector): void {
    const stored = this.#stored[node]!;
    stored.set(key, joined(seen, stored.get(key) ?? NOTHING_SEEN));
  }

  onPurged(key: string, seen: VersionVector): void {
    this.#purged.set(key, joined(seen, this.purged(key)));
  }

  purged(key: string): VersionVector {
    return this.#purged.get(key) ?? NOTHING_SEEN;
  }

  /** True if the node has stored these writes durably, apart from those that no node needs any more. */
  hasStored(node: number, key: string, seen: VersionVector): boolean {
    const stored = this.#stored[node]!.get(key) ?? NOTHING_SEEN;
    return covers(stored, seen) || covers(joined(stored, this.purged(key)), seen);
  }

  writesOf(replicaId: number): DurableWrite[] {
    this.#writes[replicaId] ??= [];
    return this.#writes[replicaId];
  }
}
