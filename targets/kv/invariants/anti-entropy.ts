/**
 * Anti-entropy narrows down exactly what differs, runs only when it is due, and leaves the peer with all
 * data.
 */
import { LEAVES, PARTITIONS, type Sum } from '../eventual/merkle-tree.ts';
import type { Keys, Leaves, PeerItem, Roots, SumAt } from '../eventual/messages.ts';
import { REQUEST_TIMEOUT_MS } from '../settings.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

const ZERO: Sum = { low: 0, high: 0 };
/** Far more than a round takes without faults. */
const SLACK_MS = 5000;

/** The latest round that the replica has started with a peer. */
interface Round {
  readonly number: number;
  readonly startedMs: number;
  awaits: 'leaves' | 'fetch-keys' | null;
  /** The peer's leaves, while the replica handles them. */
  leaves: Leaves | null;
  offeredKeys: number;
  /** When the peer replied that nothing differs, or acknowledged the last repair. */
  lastReplyMs: number;
  readonly unacknowledged: Set<number>;
}

function isSame(a: Sum = ZERO, b: Sum = ZERO): boolean {
  return a.low === b.low && a.high === b.high;
}

export class AntiEntropyCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  readonly #rounds = new Map<number, Round>();
  /** By peer, the `comparedAt` that has been checked; -1 while it is not in sync. */
  readonly #checkedAt: number[];
  #ringChangedMs = 0;

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
    this.#checkedAt = replica.cluster.nodes.map(() => -1);
  }

  onRingChanged(): void {
    this.#rounds.clear();
    this.#ringChangedMs = this.#replica.nowMs;
  }

  onItem(from: number, item: PeerItem): void {
    if (item.kind === 'roots') this.#expectLeaves(from, item);
    else if (item.kind === 'keys') this.#expectFetch(from, item);
    if (!('round' in item)) return;
    const round = this.#rounds.get(from);
    if (round?.number !== item.round) return;
    if (item.kind === 'repair-ack') round.unacknowledged.delete(item.packet);
    else if (item.kind !== round.awaits) return;
    round.awaits = null;
    round.lastReplyMs = this.#replica.nowMs;
    if (item.kind === 'leaves') round.leaves = item;
  }

  get #isStoreKnown(): boolean {
    return this.#replica.isStoreUnchanged && !this.#replica.isRingChanging;
  }

  #expectLeaves(from: number, { round, sums }: Roots): void {
    const { store } = this.#replica.core;
    const roots = this.#isStoreKnown ? sums.map(({ at }) => ({ at, ...store.sumOf(at) })) : null;
    const differing = roots?.filter((own, i) => !isSame(own, sums[i]));
    this.#replica.expect(from, 'the leaves that differ', (sent) => {
      if (sent.kind !== 'leaves' || sent.round !== round) return false;
      if (differing !== undefined) this.#checkLeaves(from, sent, differing);
      return true;
    });
  }

  #checkLeaves(peer: number, { partitions, sums }: Leaves, differing: readonly SumAt[]): void {
    const expected = differing.map(({ at }) => at);
    if (partitions.join() !== expected.join())
      this.#fail(peer, `reported the partitions [${partitions}] as different, not [${expected}]`);
    const rest = new Map(differing.map(({ at, low, high }) => [at, { low, high }]));
    for (const { at, low, high } of sums) {
      const { low: restLow, high: restHigh } = rest.get(Math.floor(at / LEAVES)) ?? ZERO;
      rest.set(Math.floor(at / LEAVES), { low: (restLow - low) | 0, high: (restHigh - high) | 0 });
    }
    if (![...rest.values()].every((sum) => isSame(sum)))
      this.#fail(peer, 'sent leaves that do not add up to their roots');
  }

  #expectFetch(from: number, { round, leaves, digests }: Keys): void {
    const { store } = this.#replica.core;
    const own = this.#isStoreKnown ? leaves.flatMap((at) => store.digestsAt(at)) : null;
    this.#replica.expect(from, 'a request for the keys that differ', (sent) => {
      if (sent.kind !== 'fetch-keys' || sent.round !== round) return false;
      const missing =
        own && digests.flatMap((digest, i) => (own.some((each) => isSame(each, digest)) ? [] : i));
      if (missing !== null && missing.join() !== sent.keys.join())
        this.#fail(from, `requested the keys [${sent.keys}], not [${missing}]`);
      return true;
    });
  }

  onSendItem(to: number, item: PeerItem): void {
    const round = this.#rounds.get(to);
    if (item.kind === 'roots') this.#onSendRoots(to, item, round);
    else if (item.kind === 'heartbeat') this.#checkInterval(to, round);
    else if (item.kind === 'keys' && round?.number === item.round) this.#onSendKeys(to, item, round);
    else if (item.kind === 'repair-data') {
      if (item.records.length === 0) this.#fail(to, 'sent an empty repair');
      if (round?.number === item.round) round.unacknowledged.add(item.packet);
    }
  }

  #onSendRoots(peer: number, { round: number, sums }: Roots, last: Round | undefined): void {
    const { nowMs, ring } = this.#replica;
    // What a turn sends after a ring change may have been decided before it.
    if (nowMs === this.#ringChangedMs) return;
    if (sums.some(({ at }) => !ring.owns(peer, at)))
      this.#fail(peer, 'compared a partition that the peer does not own');
    if (!this.#replica.isPeerTurn && !this.#replica.isReachable(peer))
      this.#fail(peer, 'started although the peer seems down');
    if (last !== undefined) this.#checkIsDue(peer, last);
    const unacknowledged = new Set<number>();
    this.#rounds.set(peer, {
      number,
      startedMs: nowMs,
      awaits: 'leaves',
      leaves: null,
      offeredKeys: 0,
      lastReplyMs: 0,
      unacknowledged,
    });
  }

  #checkIsDue(peer: number, last: Round): void {
    const { nowMs, core, parts, isPeerTurn } = this.#replica;
    const isOpen = last.awaits !== null || last.unacknowledged.size > 0;
    if (isOpen && nowMs - last.startedMs < REQUEST_TIMEOUT_MS)
      this.#fail(peer, 'abandoned a round before its timeout');
    else if (isPeerTurn) {
      if (last.offeredKeys < core.settings.antiEntropyKeys)
        this.#fail(peer, 'continued after a round that was not full');
    } else if (!isOpen && last.offeredKeys === 0 && parts.streams.outbound[peer]!.isInSync) {
      const idleMs = nowMs - last.lastReplyMs;
      if (idleMs < core.settings.antiEntropyMs - 1 && !this.#hasHints())
        this.#fail(peer, `ran again after only ${Math.round(idleMs)} ms`);
    }
  }

  #hasHints(): boolean {
    const { core, ring } = this.#replica;
    for (let partition = 0; partition < PARTITIONS; partition++)
      if (!ring.owns(core.self, partition) && core.store.lastChangeOf(partition) >= 0) return true;
    return false;
  }

  #checkInterval(peer: number, last: Round | undefined): void {
    const { cluster, core, nowMs } = this.#replica;
    if (cluster.isFaultFree && nowMs - (last?.startedMs ?? 0) > core.settings.antiEntropyMs + SLACK_MS)
      this.#fail(peer, 'has missed its interval');
  }

  #onSendKeys(peer: number, { leaves, digests }: Keys, round: Round): void {
    const { core, isStoreUnchanged } = this.#replica;
    const theirs = new Map(round.leaves?.sums.map((sum) => [sum.at, sum]));
    if (round.leaves === null) this.#fail(peer, 'offered keys twice in one round');
    Object.assign(round, { awaits: 'fetch-keys', offeredKeys: digests.length });
    if (!isStoreUnchanged || round.leaves === null) return;
    const { partitions } = round.leaves;
    const differs = (at: number) =>
      partitions.includes(Math.floor(at / LEAVES)) && !isSame(core.store.leafAt(at), theirs.get(at));
    if (digests.length === 0 || !leaves.every(differs))
      this.#fail(peer, 'offered the keys of a leaf that does not differ');
    else if (digests.length - core.store.keysAt(leaves.at(-1)!).length >= core.settings.antiEntropyKeys)
      this.#fail(peer, `offered ${digests.length} keys in one round`);
  }

  afterTurn(): void {
    const { core, parts } = this.#replica;
    for (const peer of core.others) {
      const { isInSync, comparedAt } = parts.streams.outbound[peer]!;
      if (isInSync && comparedAt !== this.#checkedAt[peer]) this.#checkInSync(peer, comparedAt);
      this.#checkedAt[peer] = isInSync ? comparedAt : -1;
    }
  }

  /** Handoff, watermarks and write quorums all rely on this claim. */
  #checkInSync(peer: number, comparedAt: number): void {
    const replica = this.#replica;
    const hasCompared = this.#rounds.has(peer);
    for (const [key, { state, partition, position }] of replica.keys.entries()) {
      if (position > comparedAt && (hasCompared || replica.isPeerTurn)) continue;
      if (replica.ring.owns(peer, partition) && !replica.truth.hasStored(peer, key, state.seen))
        replica.fail(
          'in-sync',
          `takes ${replica.nameOf(peer)} to be in sync, but it lacks ${key} at [${state.seen}]`,
        );
    }
  }

  #fail(peer: number, what: string): void {
    this.#replica.fail('anti-entropy', `${what}, in anti-entropy with ${this.#replica.nameOf(peer)}`);
  }
}
