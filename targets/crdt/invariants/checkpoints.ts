/** Every checkpoint restores the state at its start. Few are ever read by a restart, so each is tried out. */
import { crc32 } from '../../../src/index.ts';
import { after } from '../../shared/invariants/calls.ts';
import { bytesOf } from '../replica/outbound-transfer.ts';
import { ReplicaState } from '../replica/state.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

function summaryOf({ seen, early, clock, members, store }: ReplicaState): string {
  const digests = bytesOf(store.digests());
  const { epochs, isInitialized, isReady } = members;
  return (
    `[${seen}] at ${clock.last} with ${store.entries} entries (${crc32(digests, 0, digests.length)}), ` +
    `${early.size} early removals and the membership [${epochs}] ${isInitialized} ${isReady}`
  );
}

export class CheckpointsCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  /** Restored in this turn. */
  #complete: { readonly spare: ReplicaState; readonly expected: string } | null = null;

  constructor(replica: ObservedReplica) {
    const { env, state } = replica.parts;
    this.#replica = replica;
    after(state, 'capture', (capture) => {
      const expected = summaryOf(state);
      // It never recovers or flushes, so it does not touch the disk.
      const spare = new ReplicaState(env, { onSealed() {}, onReplayed() {} });
      after(capture, 'next', (part) => {
        if (part === null) this.#complete = { spare, expected };
        else spare.restore(part);
      });
    });
  }

  afterTurn(): void {
    if (this.#complete === null) return;
    const { spare, expected } = this.#complete;
    const restored = summaryOf(spare);
    this.#complete = null;
    if (restored !== expected)
      this.#replica.fail('checkpoints', `wrote a checkpoint that restores ${restored}, not ${expected}`);
  }
}
