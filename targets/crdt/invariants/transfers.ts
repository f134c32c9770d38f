/**
 * An anti-entropy transfer proceeds without pauses, sends only what differs, and repeats only after a
 * timeout.
 */
import { Reader } from '../../../src/index.ts';
import { readObject } from '../data/object-codec.ts';
import { LEAVES, StoredObject } from '../data/stored-object.ts';
import type { Compare, More, Part, PeerItem } from '../messages.ts';
import { hasLeaf } from '../replica/outbound-transfer.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

interface Inbound {
  readonly from: number;
  readonly round: number;
  /** The part that was requested last, and when. */
  readonly number: number;
  readonly requestedMs: number;
}

export class TransfersCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  #inbound: Inbound | null = null;
  /** The snapshot of the inbound transfer's first part. */
  #snapshot = 0;
  #hasStarted = false;
  #isMergeDue = false;
  /** By peer: the round and part of its latest request, and the last part that it was sent. */
  readonly #outbound = new Map<number, { readonly round: number; requested: number; last: Part | null }>();

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
  }

  onItem(from: number, item: PeerItem): void {
    if (item.kind === 'compare') this.#onCompare(from, item);
    else if (item.kind === 'more') this.#onMore(from, item);
    else if (item.kind === 'part') this.#onPart(from, item);
    else if (item.kind === 'truncated' && !this.#hasStarted) {
      this.#hasStarted = true;
      this.#replica.expect(from, 'its digests', ({ kind }) => kind === 'compare');
    }
  }

  #onCompare(from: number, { round, digests }: Compare): void {
    if (this.#outbound.get(from)?.round === round) return;
    this.#outbound.set(from, { round, requested: 0, last: null });
    const { store, seen } = this.#replica.parts.state;
    const [ours, theirs, seenNow] = [
      store.digests(),
      new Int32Array(Uint8Array.from(digests).buffer),
      seen.join(),
    ];
    this.#replica.expect(from, 'the first part of a transfer', (sent) => {
      if (sent.kind !== 'part' || sent.round !== round) return false;
      // Earlier items of the message may have changed the store.
      for (let leaf = 0; leaf < LEAVES && sent.seen.join() === seenNow; leaf++) {
        const differs = ours[2 * leaf] !== theirs[2 * leaf] || ours[2 * leaf + 1] !== theirs[2 * leaf + 1];
        if (hasLeaf(sent.leaves, leaf) !== differs) this.#fail(`is wrong about whether leaf ${leaf} differs`);
      }
      return true;
    });
  }

  #onMore(from: number, { round, number }: More): void {
    const outbound = this.#outbound.get(from);
    const last = outbound?.last;
    if (last?.round !== round) return;
    const isNext = !last.isLast && number === last.number + 1;
    // A repeated request means that the part was lost, unless the next one has been requested since.
    if (!isNext && (number !== last.number || number < outbound!.requested)) return;
    outbound!.requested = number;
    this.#replica.expect(
      from,
      `part ${number} of a transfer`,
      (sent) => sent.kind === 'part' && sent.number === number,
    );
  }

  #onPart(from: number, { round, number, isLast, snapshot }: Part): void {
    const inbound = this.#inbound;
    if (inbound?.from !== from || inbound.round !== round || inbound.number !== number) return;
    this.#inbound = null;
    if (number === 0) this.#snapshot = snapshot;
    else if (snapshot !== this.#snapshot) return;
    // A transfer that has timed out may have been abandoned.
    if (this.#replica.nowMs - inbound.requestedMs >= this.#replica.parts.peers.timeoutMs - 1) return;
    if (!isLast)
      this.#replica.expect(
        from,
        `a request for part ${number + 1}`,
        (sent) => sent.kind === 'more' && sent.number === number + 1,
      );
    else {
      this.#isMergeDue = true;
      this.#hasStarted = false;
    }
  }

  onLog(name: string): void {
    if (name === 'caught-up') this.#isMergeDue = false;
  }

  onSendItem(to: number, item: PeerItem): void {
    if (item.kind === 'part') this.#onSendPart(to, item);
    if (item.kind !== 'compare' && item.kind !== 'more') return;
    const { nowMs, parts } = this.#replica;
    if (nowMs - (this.#inbound?.requestedMs ?? Number.NEGATIVE_INFINITY) < parts.peers.timeoutMs - 1)
      this.#fail('repeated a request, or started another transfer, before the timeout');
    this.#hasStarted = true;
    this.#inbound = {
      from: to,
      round: item.round,
      number: item.kind === 'more' ? item.number : 0,
      requestedMs: nowMs,
    };
  }

  #onSendPart(to: number, part: Part): void {
    const outbound = this.#outbound.get(to);
    if (outbound?.round === part.round) outbound.last = part;
    for (const from = new Reader(part.objects); from.remaining > 0; ) {
      const { name, slots } = readObject(from);
      if (!hasLeaf(part.leaves, new StoredObject(name, 0).leaf))
        this.#fail(`sent ${name}, whose leaf does not differ`);
      if ([...slots.values()].flat().some(({ origin, seq }) => seq > part.seen[origin]!))
        this.#fail(`sent a state of ${name} that is newer than its snapshot`);
    }
  }

  afterTurn(): void {
    if (this.#isMergeDue) this.#fail('did not merge a complete transfer');
  }

  /** A watcher copies objects before they change. Only a transfer that its receiver abandoned keeps one. */
  eventually(): void {
    const { watcherCount } = this.#replica.parts.state.store;
    const open = [...this.#outbound.values()].filter(({ last }) => !last?.isLast).length;
    if (watcherCount > open) this.#fail(`retains ${watcherCount} snapshots for ${open} open transfers`);
  }

  #fail(what: string): void {
    this.#replica.fail('anti-entropy', what);
  }
}
