/**
 * An outbound anti-entropy transfer: a snapshot of the objects in all leaves that differ, sent in parts. Each
 * part is retained for retransmission until the next one is requested.
 */
import type { VersionVector } from '../../shared/version-vector.ts';
import type { Dot } from '../data/entry.ts';
import { Snapshot } from '../data/snapshot.ts';
import type { Store } from '../data/store.ts';
import { LEAVES } from '../data/stored-object.ts';
import type { Part } from '../messages.ts';

const NOTHING = new Uint8Array(0);

export interface OutboundTransferOptions {
  readonly round: number;
  readonly snapshot: number;
  /** The peer's leaf digests. */
  readonly digests: Uint8Array;
  readonly seen: VersionVector;
  readonly early: readonly Dot[];
  readonly partBytes: number;
}

export class OutboundTransfer {
  readonly round: number;
  readonly #snapshot: number;
  readonly #seen: VersionVector;
  readonly #early: readonly Dot[];
  readonly #leaves: Uint8Array;
  readonly #objects: Snapshot;
  #next: Uint8Array | null;
  #last: Part | null = null;

  constructor(store: Store, { round, snapshot, digests, seen, early, partBytes }: OutboundTransferOptions) {
    this.round = round;
    this.#snapshot = snapshot;
    this.#seen = seen;
    this.#early = early;
    this.#leaves = differentLeaves(digests, bytesOf(store.digests()));
    this.#objects = new Snapshot(store, partBytes, ({ leaf }) => hasLeaf(this.#leaves, leaf));
    this.#next = this.#objects.next();
  }

  /** Returns the next part, or the previous one again; null for any other number. */
  part(number: number): Part | null {
    if (this.#last?.number === number) return this.#last;
    if (number !== (this.#last?.number ?? -1) + 1 || this.#last?.isLast) return null;
    const objects = this.#next ?? NOTHING;
    this.#next = this.#objects.next();
    this.#last = {
      kind: 'part',
      round: this.round,
      number,
      isLast: this.#next === null,
      snapshot: this.#snapshot,
      seen: this.#seen,
      early: this.#early,
      leaves: this.#leaves,
      objects,
    };
    return this.#last;
  }

  close(): void {
    this.#objects.close();
  }
}

export function bytesOf(digests: Int32Array): Uint8Array {
  return new Uint8Array(digests.buffer, digests.byteOffset, digests.byteLength);
}

/** Returns a bitmap of the leaves that differ. Each digest is eight bytes. */
function differentLeaves(theirs: Uint8Array, ours: Uint8Array): Uint8Array {
  const leaves = new Uint8Array(LEAVES / 8);
  for (let i = 0; i < ours.length; i++) if (theirs[i] !== ours[i]) leaves[i >> 6]! |= 1 << ((i >> 3) & 7);
  return leaves;
}

export function hasLeaf(leaves: Uint8Array, leaf: number): boolean {
  return ((leaves[leaf >> 3]! >> (leaf & 7)) & 1) === 1;
}
