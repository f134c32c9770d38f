/**
 * Anti-entropy, for a replica that is further behind than its peers' backlogs reach. It sends its leaf
 * digests to a peer, receives a snapshot of the objects in all leaves that differ, and joins them with its
 * own in one atomic step, so its state is always a causal cut.
 *
 * The replica keeps working meanwhile. If an object changes after the digests were sent and its leaf did not
 * differ, the peer's state of it equals the earlier local state, so a before-image is retained for the join.
 */
import { Reader } from '../../../src/index.ts';
import { EarlyRemovals } from '../data/early-removals.ts';
import type { Change, Slot } from '../data/entry.ts';
import { joinChanges } from '../data/join.ts';
import { readObject } from '../data/object-codec.ts';
import type { Watcher } from '../data/store.ts';
import type { StoredObject } from '../data/stored-object.ts';
import type { Compare, More, Part } from '../messages.ts';
import { FAILURE_TIMEOUT_MS } from '../settings.ts';
import { Broadcast } from './broadcast.ts';
import { bytesOf, hasLeaf, OutboundTransfer } from './outbound-transfer.ts';

const TRIES_MAX = 5;
const NO_SLOTS: ReadonlyMap<string, Slot> = new Map();

/** Before-images of the objects that changed. */
class Images implements Watcher {
  readonly slots = new Map<string, ReadonlyMap<string, Slot>>();

  beforeChange({ name, slots }: StoredObject): void {
    if (!this.slots.has(name)) this.slots.set(name, new Map(slots));
  }
}

/** An inbound state transfer. */
interface Incoming {
  readonly from: number;
  readonly round: number;
  /** The digests of all leaves when the transfer started. */
  readonly digests: Uint8Array;
  readonly images: Images;
  readonly parts: Part[];
  askedMs: number;
  tries: number;
}

export abstract class CatchUp extends Broadcast {
  #incoming: Incoming | null = null;
  /** Outbound state transfers, by node. */
  readonly #outgoing = new Map<number, OutboundTransfer>();

  // ---- receiving --------------------------------------------------------------------------------

  /** Starts anti-entropy: the peer no longer retains updates that are missing here. */
  protected onGone(from: number): void {
    if (this.#incoming !== null) return;
    const images = new Images();
    this.store.watch(images);
    const round = this.env.random.int(0x8000_0000);
    const digests = bytesOf(this.store.digests());
    this.#incoming = { from, round, digests, images, parts: [], askedMs: 0, tries: 0 };
    this.#ask(this.#incoming);
  }

  #ask(incoming: Incoming): void {
    const { from, round, digests, parts } = incoming;
    incoming.askedMs = this.env.monotonic();
    incoming.tries++;
    if (parts.length === 0) this.say(from, { kind: 'compare', round, digests });
    else this.say(from, { kind: 'more', round, number: parts.length });
  }

  protected override onBeat(): void {
    super.onBeat();
    const incoming = this.#incoming;
    const lateMs = this.env.monotonic() - FAILURE_TIMEOUT_MS - 2 * this.settings.wanMs;
    if (incoming === null || incoming.askedMs > lateMs) return;
    if (incoming.tries < TRIES_MAX) this.#ask(incoming);
    else this.#endIncoming(incoming);
  }

  #endIncoming({ images }: Incoming): void {
    this.store.unwatch(images);
    this.#incoming = null;
  }

  protected onPart(from: number, part: Part): void {
    const incoming = this.#incoming;
    if (incoming?.from !== from || incoming.round !== part.round) return;
    if (part.number !== incoming.parts.length) return;
    incoming.parts.push(part);
    incoming.tries = 0;
    if (!part.isLast) this.#ask(incoming);
    else {
      this.#endIncoming(incoming);
      this.#merge(part, incoming);
    }
  }

  /** Joins the peer's snapshot into the local state, along with its causal context. */
  #merge({ seen, early, leaves }: Part, { parts, images }: Incoming): void {
    const others = new Map(images.slots);
    for (const object of this.store.objects())
      if (hasLeaf(leaves, object.leaf)) others.set(object.name, NO_SLOTS);
    for (const { objects } of parts) {
      const reader = new Reader(objects);
      while (reader.remaining > 0) {
        const { name, slots } = readObject(reader);
        others.set(name, slots);
      }
    }
    const changes: Change[] = [];
    const removed = new EarlyRemovals(this.seen.length);
    for (const dot of early) removed.add(dot);
    for (const [name, slots] of others) {
      const own = { slots: this.store.get(name)?.slots ?? NO_SLOTS, seen: this.seen, early: this.early };
      changes.push(...joinChanges(name, own, { slots, seen, early: removed }));
    }
    this.takeMerged({ changes, seen, early });
    this.env.log({ name: 'caught-up', objects: others.size, changes: changes.length });
    this.passGaps();
    this.takeHeld();
  }

  // ---- sending ----------------------------------------------------------------------------------

  protected onCompare(from: number, { round, digests }: Compare): void {
    if (this.#outgoing.get(from)?.round !== round) {
      this.seal();
      this.#outgoing.get(from)?.close();
      this.#outgoing.set(
        from,
        new OutboundTransfer(this.store, {
          round,
          digests,
          seen: this.seen.slice(),
          early: this.early.list(),
        }),
      );
    }
    this.onMore(from, { round, number: 0 });
  }

  protected onMore(from: number, { round, number }: Omit<More, 'kind'>): void {
    const outgoing = this.#outgoing.get(from);
    const part = outgoing?.round === round ? outgoing.part(number) : null;
    if (part !== null) this.sayDurable(from, part);
  }
}
