/**
 * Quorum reads. The coordinator merges the states of R replicas. Before it replies, blocking *read repair*
 * makes sure that R owners hold the result. Otherwise a later read from other replicas could return older
 * data.
 */
import { assert } from '../../../src/index.ts';
import { covers, NOTHING_SEEN } from '../../shared/version-vector.ts';
import type { Request } from '../requests.ts';
import { REQUEST_TIMEOUT_MS } from '../settings.ts';
import type { ReplicaCore, Requester } from './core.ts';
import { type KeyState, merged } from './key-state.ts';
import type { ReadRepair, ReadRepairAck, ReplicaRead, ReplicaReadReply } from './messages.ts';
import { isQuorum } from './quorum.ts';
import type { OwnerGroup } from './ring.ts';

export interface PendingRead {
  readonly requester: Requester;
  readonly request: Request;
  readonly groups: readonly OwnerGroup[];
  readonly startedMs: number;
  /** The state that each owner is known to have. */
  readonly responses: Map<number, KeyState>;
  /** The merged state, once a quorum has responded. */
  result: KeyState | null;
}

export class Reads {
  readonly #core: ReplicaCore;
  /** Called once R owners hold the result. */
  readonly #onQuorumRead: (read: PendingRead) => void;
  readonly #pending = new Map<number, PendingRead>();

  constructor(core: ReplicaCore, onQuorumRead: (read: PendingRead) => void) {
    this.#core = core;
    this.#onQuorumRead = onQuorumRead;
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  onRead(requester: Requester, request: Request): void {
    const { key, replicas } = request;
    if (replicas === 1) {
      this.#core.respond(
        requester,
        request,
        this.#core.store.packedStateOf(key),
        this.#core.store.positionOf(key),
      );
      return;
    }
    const state = this.#core.store.stateOf(key);
    const responses = new Map([[this.#core.self, state]]);
    const startedMs = this.#core.env.monotonic();
    const id = this.#core.nextId();
    const partition = this.#core.store.partitionOf(key);
    const groups = this.#core.ring.groupsOf(partition);
    const pending: PendingRead = { requester, request, groups, startedMs, responses, result: null };
    this.#pending.set(id, pending);
    const read: ReplicaRead = { kind: 'read', id, key, seen: state.seen };
    for (const owner of this.#core.ring.ownersOf(partition))
      if (owner !== this.#core.self) this.#core.send(owner, read);
    // A key's only owner is a quorum by itself.
    if (isQuorum(groups, replicas, (node) => responses.has(node))) this.#resolve(id, pending);
  }

  /** Sends siblings only if the coordinator has not seen them all. */
  onReplicaRead(from: number, { id, key, seen }: ReplicaRead): void {
    const state = this.#core.store.stateOf(key);
    const hasNewer = !covers(seen, state.seen);
    const reply: ReplicaReadReply = {
      kind: 'read-reply',
      id,
      state: hasNewer ? state : { seen: state.seen, siblings: [] },
    };
    this.#core.send(from, reply, this.#core.store.positionOf(key));
  }

  onReplicaReadReply(from: number, { id, state }: ReplicaReadReply): void {
    const read = this.#pending.get(id);
    if (read === undefined) return;
    const { groups, request, responses, result } = read;
    const { key, replicas } = request;
    // Store new data immediately. Tombstone GC assumes that no value exists only in a pending read.
    if (!covers(this.#core.store.seenOf(key), state.seen))
      this.#core.logAndMerge(this.#core.recordOf(key, state));
    responses.set(from, state);
    if (result === null && isQuorum(groups, replicas, (node) => responses.has(node))) this.#resolve(id, read);
  }

  /** A quorum has responded. Finishes the read, or repairs the stale replicas first. */
  #resolve(id: number, read: PendingRead): void {
    const result = [...read.responses.values()].reduce(merged);
    read.result = result;
    read.responses.set(this.#core.self, result);
    if (this.isRepaired(read)) this.#finish(id, read);
    else this.#repair(id, read, result);
  }

  /** Sends this node's current state, which is at least as new as the result. */
  #repair(id: number, { request: { key }, responses }: PendingRead, result: KeyState): void {
    const repair: ReadRepair = {
      kind: 'read-repair',
      id,
      records: this.#core.recordOf(key, this.#core.store.stateOf(key)),
    };
    for (const [owner, state] of responses)
      if (!covers(state.seen, result.seen)) this.#core.sendWhenDurable(owner, repair);
  }

  onReadRepair(from: number, { id, records }: ReadRepair): void {
    this.#core.logAndMerge(records);
    this.#core.sendWhenDurable(from, { kind: 'read-repair-ack', id });
  }

  onReadRepairAck(from: number, { id }: ReadRepairAck): void {
    const read = this.#pending.get(id);
    if (read === undefined || read.result === null) return;
    read.responses.set(from, read.result);
    if (this.isRepaired(read)) this.#finish(id, read);
  }

  /** True if a quorum of owners holds the result. */
  protected isRepaired({ groups, request, responses, result }: PendingRead): boolean {
    const hasAll = (node: number) => covers(responses.get(node)?.seen ?? NOTHING_SEEN, result!.seen);
    return isQuorum(groups, request.replicas, hasAll);
  }

  #finish(id: number, read: PendingRead): void {
    const { requester, request, result } = read;
    assert(result !== null, 'a read finishes only after a quorum has responded');
    this.#pending.delete(id);
    this.#onQuorumRead(read);
    this.#core.respond(requester, request, result, this.#core.store.positionOf(request.key));
  }

  onTick(): void {
    this.#failStartedBefore(this.#core.env.monotonic() - REQUEST_TIMEOUT_MS);
  }

  /** The owners may have changed, so fail all pending reads. */
  onRingChanged(): void {
    this.#failStartedBefore(Number.POSITIVE_INFINITY);
  }

  #failStartedBefore(cutoffMs: number): void {
    for (const [id, { requester, request, startedMs }] of this.#pending) {
      if (startedMs > cutoffMs) return;
      this.#pending.delete(id);
      this.#core.fail(requester, request, 'unavailable');
    }
  }
}
