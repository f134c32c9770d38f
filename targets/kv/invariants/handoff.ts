/** A replica gives up keys, and takes a step of a ring change, only once the data is where it belongs. */
import type { KeyState } from '../eventual/key-state.ts';
import { PARTITIONS } from '../eventual/merkle-tree.ts';
import type { PeerItem } from '../eventual/messages.ts';
import type { Message } from '../messages.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

export class HandoffCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  /** By peer, the last epoch in which it reported this replica as in sync. */
  readonly #inSyncEpochs = new Map<number, number>();
  #replicaId: number;

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
    this.#replicaId = replica.core.replicaId;
  }

  onItem(from: number, item: PeerItem): void {
    if (item.kind === 'heartbeat' && item.isInSync) this.#inSyncEpochs.set(from, this.#replica.adoptedEpoch);
  }

  onKeyChanged(key: string, before: KeyState, after: KeyState | undefined): void {
    const replica = this.#replica;
    const { core, ring, truth } = replica;
    if (after !== undefined || core.replicaId !== this.#replicaId) return;
    const owners = ring.ownersOf(core.store.partitionOf(key));
    const lacking = owners.find((owner) => !truth.hasStored(owner, key, before.seen));
    if (lacking !== undefined)
      this.#fail(
        `dropped ${replica.keyText(key, before.seen)} before its owner ${replica.nameOf(lacking)} had stored that version`,
      );
  }

  afterTurn(): void {
    const { core, isPeerTurn } = this.#replica;
    if (this.#replicaId >= 0 && core.replicaId !== this.#replicaId && !isPeerTurn && core.store.size > 0)
      this.#fail('has left the ring, but keeps its keys');
    this.#replicaId = core.replicaId;
  }

  onSendOther(message: Message): void {
    if (message.kind !== 'step') return;
    const { f, epoch } = message.step;
    if (f === 'ready') this.#checkReady(epoch);
    else if (f === 'empty') this.#checkEmpty();
  }

  /** Every acknowledged write is on a majority of the old owners. */
  #checkReady(epoch: number): void {
    const { core, ring } = this.#replica;
    const gained = Array.from({ length: PARTITIONS }, (_, partition) => ring.groupsOf(partition)).filter(
      ([before, after]) => after?.includes(core.self) && !before!.includes(core.self),
    );
    if (gained.length === 0)
      this.#fail('reported that it is ready to take over partitions, but the ring change gives it none');
    for (const [before] of gained) {
      const sources = before!.filter((node) => this.#inSyncEpochs.get(node) === epoch);
      if (2 * sources.length <= before!.length)
        this.#fail(
          'reported that it is ready to take over a partition while in sync with only ' +
            `${sources.length} of its ${before!.length} old owners, which is no majority`,
        );
    }
  }

  #checkEmpty(): void {
    const { core, ring, parts } = this.#replica;
    if (ring.memberAt(core.self)?.phase !== 'emptying')
      this.#fail('reported that it has handed off its keys, but is not leaving the ring');
    if (ring.state.members.some(({ node }) => node !== core.self && !parts.streams.outbound[node]!.isInSync))
      this.#fail('reported that it has handed off its keys before all members were in sync with it');
  }

  #fail(what: string): void {
    this.#replica.fail('handoff', what);
  }
}
