/**
 * Every checkpoint is restored into a spare store as it is written. Few are ever read by a restart, and
 * anti-entropy soon repairs what those lack.
 */
import type { Capture } from '../../../src/index.ts';
import { after } from '../../shared/invariants/calls.ts';
import { ReplicaStorage } from '../eventual/durable.ts';
import { RecordView } from '../eventual/records.ts';
import { formatState } from './key-mirror.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

export class CheckpointsCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  /** It never recovers or flushes, so it does not touch the disk. */
  #spare: ReplicaStorage | null = null;
  /** The journal positions of the last checkpoint that it has in full, and of the current one's base. */
  #position = -1;
  #since = 0;
  readonly #restored = new Set<string>();
  /** A checkpoint is fuzzy: it may have any state of the keys that change while it is written. */
  readonly #changed = new Set<string>();
  #isComplete = false;

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
    after(replica.core.storage, 'capture', (capture) => this.#follow(capture));
  }

  #follow(capture: Capture): void {
    const { env, journal } = this.#replica.core;
    const { position } = journal;
    if (capture.since === 0) {
      const mergeRecords = (records: Uint8Array) => this.#restore(records);
      const owner = { mergeRecords, recoverRecord() {}, writeHeader() {}, readHeader() {} };
      this.#spare = new ReplicaStorage(env, owner);
      this.#restored.clear();
    } else if (capture.since !== this.#position) return;
    this.#position = -1;
    this.#since = capture.since;
    this.#isComplete = false;
    this.#changed.clear();
    after(capture, 'next', (part) => {
      if (part !== null) return this.#spare!.restore(part);
      this.#position = position;
      this.#isComplete = true;
    });
  }

  #restore(records: Uint8Array): void {
    const { store } = this.#replica.core;
    for (const record = new RecordView(); record.end < records.length; ) {
      this.#spare!.store.set(record.at(records, record.end), 0);
      const key = record.key();
      this.#restored.add(key);
      if (store.positionOf(key) < this.#since) this.#fail(`repeats ${key}, which its base has`);
    }
  }

  onKeyChanged(key: string): void {
    this.#changed.add(key);
  }

  afterTurn(): void {
    if (!this.#isComplete) return;
    this.#isComplete = false;
    const keys = new Set(this.#restored);
    for (const [key] of this.#replica.keys.entries()) keys.add(key);
    for (const key of keys) {
      if (this.#changed.has(key)) continue;
      const restored = formatState(this.#spare!.store.stateOf(key));
      const expected = formatState(this.#replica.stateOf(key));
      if (restored !== expected) this.#fail(`restores ${key} as ${restored}, not ${expected}`);
    }
  }

  #fail(what: string): void {
    this.#replica.fail('checkpoints', `wrote a checkpoint that ${what}`);
  }
}
