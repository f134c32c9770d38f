/**
 * Anti-entropy, for a replica that is further behind than its peers' backlogs reach. It sends its leaf
 * digests to a peer, receives a snapshot of the objects in all leaves that differ, and joins them with its
 * own in one atomic step, so its state is always a causal cut.
 *
 * The replica keeps working meanwhile. If an object changes after the digests were sent and its leaf did not
 * differ, the peer's state of it equals the earlier local state, so a before-image is retained for the join.
 */
import { assert, type Env, Reader } from '../../../src/index.ts';
import { EarlyRemovals } from '../data/early-removals.ts';
import type { Change, Slot } from '../data/entry.ts';
import { joinChanges } from '../data/join.ts';
import { readObject } from '../data/object-codec.ts';
import type { Watcher } from '../data/store.ts';
import type { StoredObject } from '../data/stored-object.ts';
import type { Compare, Message, More, Part } from '../messages.ts';
import { settingsOf } from '../settings.ts';
import { bytesOf, hasLeaf, OutboundTransfer } from './outbound-transfer.ts';
import type { Peers, ReplicaContext } from './peers.ts';
import type { ReplicaState } from './state.ts';

const ATTEMPTS_MAX = 5;
const NO_SLOTS: ReadonlyMap<string, Slot> = new Map();

/** Before-images of the objects that changed. */
class BeforeImages implements Watcher {
  readonly slots = new Map<string, ReadonlyMap<string, Slot>>();

  beforeChange({ name, slots }: StoredObject): void {
    if (!this.slots.has(name)) this.slots.set(name, new Map(slots));
  }
}

interface InboundTransfer {
  readonly from: number;
  readonly round: number;
  /** The digests of all leaves when the transfer started. */
  readonly digests: Uint8Array;
  readonly images: BeforeImages;
  readonly parts: Part[];
  requestedMs: number;
  attempts: number;
}

export class AntiEntropy {
  readonly #env: Env<Message>;
  readonly #state: ReplicaState;
  readonly #peers: Peers;
  readonly #onMerged: () => void;
  #inbound: InboundTransfer | null = null;
  /** By node. */
  readonly #outbound = new Map<number, OutboundTransfer>();

  constructor({ env, state, peers }: ReplicaContext, onMerged: () => void) {
    this.#env = env;
    this.#state = state;
    this.#peers = peers;
    this.#onMerged = onMerged;
  }

  // ---- receiving --------------------------------------------------------------------------------

  /** Starts a transfer: the peer no longer retains updates that are missing here. */
  onTruncated(from: number): void {
    if (this.#inbound !== null) return;
    const { store } = this.#state;
    const images = new BeforeImages();
    store.watch(images);
    const round = this.#env.random.int(0x8000_0000);
    const digests = bytesOf(store.digests());
    this.#inbound = { from, round, digests, images, parts: [], requestedMs: 0, attempts: 0 };
    this.#requestNext(this.#inbound);
  }

  #requestNext(inbound: InboundTransfer): void {
    const { from, round, digests, parts } = inbound;
    inbound.requestedMs = this.#env.monotonic();
    inbound.attempts++;
    if (parts.length === 0) this.#peers.send(from, { kind: 'compare', round, digests });
    else this.#peers.send(from, { kind: 'more', round, number: parts.length });
  }

  /** Retries or abandons a transfer that has timed out. */
  tick(): void {
    const inbound = this.#inbound;
    if (inbound === null || inbound.requestedMs > this.#env.monotonic() - this.#peers.timeoutMs) return;
    if (inbound.attempts < ATTEMPTS_MAX) this.#requestNext(inbound);
    else this.#close(inbound);
  }

  #close({ images }: InboundTransfer): void {
    assert(this.#inbound?.images === images, 'only the current transfer can be closed');
    this.#state.store.unwatch(images);
    this.#inbound = null;
  }

  onPart(from: number, part: Part): void {
    const inbound = this.#inbound;
    if (inbound?.from !== from || inbound.round !== part.round) return;
    if (part.number !== inbound.parts.length) return;
    // Whatever a mix of two snapshots lacks would count as removed. The next pull starts over.
    if (part.snapshot !== (inbound.parts[0] ?? part).snapshot) {
      this.#close(inbound);
      return;
    }
    inbound.parts.push(part);
    inbound.attempts = 0;
    if (!part.isLast) this.#requestNext(inbound);
    else {
      this.#close(inbound);
      this.#merge(part, inbound);
    }
  }

  /** Joins the peer's snapshot into the local state, along with its causal context. */
  #merge({ seen, early, leaves }: Part, { parts, images }: InboundTransfer): void {
    const state = this.#state;
    const theirs = new Map(images.slots);
    for (const object of state.store.objects())
      if (hasLeaf(leaves, object.leaf)) theirs.set(object.name, NO_SLOTS);
    for (const { objects } of parts) {
      const reader = new Reader(objects);
      while (reader.remaining > 0) {
        const { name, slots } = readObject(reader);
        theirs.set(name, slots);
      }
    }
    const removed = new EarlyRemovals(state.seen.length);
    for (const dot of early) removed.add(dot);
    const changes: Change[] = [];
    for (const [name, slots] of theirs) {
      const own = { slots: state.store.get(name)?.slots ?? NO_SLOTS, seen: state.seen, early: state.early };
      // A large object can have more changes than a call can have arguments.
      for (const change of joinChanges(name, own, { slots, seen, early: removed })) changes.push(change);
    }
    state.merge({ changes, seen, early });
    this.#env.log({ name: 'caught-up', objects: theirs.size, changes: changes.length });
    this.#onMerged();
  }

  // ---- sending ----------------------------------------------------------------------------------

  onCompare(from: number, { round, digests }: Compare): void {
    const state = this.#state;
    if (this.#outbound.get(from)?.round !== round) {
      state.seal();
      this.#outbound.get(from)?.close();
      const { partBytes } = settingsOf(this.#env);
      const snapshot = this.#env.settings.snapshotIds === 'none' ? 0 : this.#env.random.int(0x8000_0000);
      const options = {
        round,
        snapshot,
        digests,
        seen: state.seen.slice(),
        early: state.early.list(),
        partBytes,
      };
      this.#outbound.set(from, new OutboundTransfer(state.store, options));
    }
    this.onMore(from, { round, number: 0 });
  }

  onMore(from: number, { round, number }: Omit<More, 'kind'>): void {
    const outbound = this.#outbound.get(from);
    const part = outbound?.round === round ? outbound.part(number) : null;
    if (part !== null) this.#peers.sendDurable(from, part);
  }
}
