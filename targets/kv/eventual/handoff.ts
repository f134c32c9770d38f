/**
 * Partition handoff, including hinted handoff. A new owner is ready once it is in sync with a majority of the
 * old owners, because it then has every acknowledged write. A node that holds keys of a partition it does not
 * own runs anti-entropy with the owners, and drops the keys only when all owners have them.
 */
import type { Reader } from '../../../src/index.ts';
import type { AntiEntropy } from './anti-entropy.ts';
import type { ReplicaCore } from './core.ts';
import { RECORD } from './durable.ts';
import { PARTITIONS } from './merkle-tree.ts';
import { isQuorum, MAJORITY } from './quorum.ts';
import type { Ring } from './ring.ts';
import type { RingStep } from './ring-machine.ts';
import type { Streams } from './streams.ts';

export class Handoff {
  protected readonly core: ReplicaCore;
  readonly #streams: Streams;
  readonly #antiEntropy: AntiEntropy;

  constructor(core: ReplicaCore, streams: Streams, antiEntropy: AntiEntropy) {
    this.core = core;
    this.#streams = streams;
    this.#antiEntropy = antiEntropy;
  }

  /** The membership step that this node is ready to propose, if any. */
  nextStep(): RingStep | null {
    const { epoch, state } = this.core.ring;
    const step = { node: this.core.self, epoch };
    if (this.core.ring.memberAt(this.core.self)?.phase === 'emptying')
      return this.#isDrained() ? { f: 'empty', ...step } : null;
    const isGainer =
      !state.ready.includes(this.core.self) && this.core.ring.gainers().includes(this.core.self);
    return isGainer && this.#isReady() ? { f: 'ready', ...step } : null;
  }

  /** True if this node has received all partitions that it gains. */
  #isReady(): boolean {
    const { epoch } = this.core.ring;
    for (let partition = 0; partition < PARTITIONS; partition++) {
      if (!this.core.ring.gains(this.core.self, partition)) continue;
      const coordinators = this.core.ring.coordinatorsOf(partition);
      if (!isQuorum([coordinators], MAJORITY, (node) => this.#streams.inbound[node]!.inSyncEpoch === epoch))
        return false;
    }
    return true;
  }

  /** True if all other members have this node's data. */
  #isDrained(): boolean {
    const { members } = this.core.ring.state;
    return members.every(({ node }) => node === this.core.self || this.hasAll(node));
  }

  /** True if the peer has all of this node's data for its partitions, as of the journal position. */
  protected hasAll(node: number, position = 0): boolean {
    const { isInSync, comparedAt } = this.#streams.outbound[node]!;
    return isInSync && comparedAt >= position;
  }

  onTick(): void {
    for (let partition = 0; partition < PARTITIONS; partition++) this.#dropIfHandedOff(partition);
  }

  #dropIfHandedOff(partition: number): void {
    if (this.core.ring.epoch === 0 || this.core.ring.owns(this.core.self, partition)) return;
    const position = this.core.store.lastChangeOf(partition);
    if (position < 0) return;
    const lacking = this.core.ring.ownersOf(partition).filter((owner) => !this.hasAll(owner, position));
    for (const owner of lacking)
      if (this.core.isAlive(owner) && !this.#streams.outbound[owner]!.isBroken)
        this.#antiEntropy.start(owner);
    if (lacking.length > 0) return;
    this.core.journal.record().u8(RECORD.dropped).varint(partition);
    this.core.store.drop(partition, this.core.journal.position);
  }

  /** A node whose replica id changes has already handed off its data, and starts empty. */
  onRingChanged(before: Ring, position: number): void {
    const replicaId = before.memberAt(this.core.self)?.replicaId;
    if (replicaId === undefined || replicaId === this.core.replicaId) return;
    for (let partition = 0; partition < PARTITIONS; partition++) this.core.store.drop(partition, position);
  }

  recoverDrop(from: Reader, position: number): void {
    this.core.store.drop(from.varint(), position);
  }
}
