/**
 * Partitions that change hands. Who gets one is ready when most of those who took its requests have said
 * that nothing is missing: whatever was acknowledged is then among it. Who has keys of a partition that is
 * not his compares them with its owners like everything else, and forgets them when all of these have them;
 * so nothing is ever dropped that others may lack.
 */
import type { Reader } from '../../../src/index.ts';
import { RECORD } from './durable.ts';
import { Graves } from './graves.ts';
import { isEnough, MOST } from './quorum.ts';
import type { RingState } from './ring.ts';
import type { RingStep } from './ring-machine.ts';
import { PARTITIONS } from './tree.ts';

export abstract class Handover extends Graves {
  /** The step of a change that this node can take by now, to be put before all. */
  nextStep(): RingStep | null {
    const { epoch, state } = this.ring;
    const step = { node: this.me, epoch };
    if (this.ring.memberAt(this.me)?.phase === 'emptying')
      return this.#isEmptied() ? { f: 'empty', ...step } : null;
    const isGainer = !state.ready.includes(this.me) && this.ring.gainers().includes(this.me);
    return isGainer && this.isReady() ? { f: 'ready', ...step } : null;
  }

  /** Whether this node has all of the partitions that it gets. */
  protected isReady(): boolean {
    const { epoch } = this.ring;
    for (let partition = 0; partition < PARTITIONS; partition++) {
      if (!this.ring.gains(this.me, partition)) continue;
      const takers = this.ring.takersOf(partition);
      if (!isEnough([takers], MOST, (node) => this.sources[node]!.wholeEpoch === epoch)) return false;
    }
    return true;
  }

  /** Whether all others have what this node had. */
  #isEmptied(): boolean {
    const { members } = this.ring.state;
    return members.every(({ node }) => node === this.me || this.hasAll(node));
  }

  /** Whether the other node has all that this one keeps for it. */
  protected hasAll(node: number, position = 0): boolean {
    const { isWhole, comparedAt } = this.streams[node]!;
    return isWhole && comparedAt >= position;
  }

  protected override onBeat(): void {
    super.onBeat();
    for (let partition = 0; partition < PARTITIONS; partition++) this.#dropIfTaken(partition);
  }

  #dropIfTaken(partition: number): void {
    if (this.ring.epoch === 0 || this.ring.owns(this.me, partition)) return;
    const position = this.store.lastChangeOf(partition);
    if (position < 0) return;
    const lacking = this.ring.ownersOf(partition).filter((owner) => !this.hasAll(owner, position));
    for (const owner of lacking)
      if (this.isHeard(owner) && !this.streams[owner]!.isBroken) this.compareWith(owner);
    if (lacking.length > 0) return;
    this.journal.record().u8(RECORD.dropped).varint(partition);
    this.store.drop(partition, this.journal.position);
  }

  /** Who comes back under a new number had given all away, and begins anew. */
  protected override changeRing(state: RingState, position: number): void {
    const before = this.number;
    super.changeRing(state, position);
    if (before < 0 || before === this.number) return;
    for (let partition = 0; partition < PARTITIONS; partition++) this.store.drop(partition, position);
  }

  protected override recoverRecord(kind: number, from: Reader, position: number): void {
    if (kind === RECORD.dropped) this.store.drop(from.varint(), position);
    else super.recoverRecord(kind, from, position);
  }
}
