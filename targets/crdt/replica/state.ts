/**
 * The state of a replica: its objects, the version vector of the updates applied to them, and the membership.
 * They change together, and every change is a journal record. Periodic checkpoints replace older records.
 */
import {
  assert,
  type Capture,
  type DiskError,
  DurableState,
  type Env,
  Reader,
  type StateOwner,
  Writer,
} from '../../../src/index.ts';
import { covers, hasSeen, type VersionVector } from '../../shared/version-vector.ts';
import { EarlyRemovals, readDots, writeDots } from '../data/early-removals.ts';
import type { Change, Dot } from '../data/entry.ts';
import { readObject } from '../data/object-codec.ts';
import { Snapshot } from '../data/snapshot.ts';
import { Store } from '../data/store.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';
import type { Write } from '../types/data-type.ts';
import { type Batch, batch as batchCodec, changesOf, vector, writeChange } from './batch.ts';
import { Checkpoint, HEADER } from './checkpoint.ts';
import { HybridClock } from './hybrid-clock.ts';
import { type MembersState, membersState } from './members.ts';
import { type Merged, readMerged, writeMerged } from './merged.ts';

/** Journal record types. */
const RECORD = { batch: 0, merged: 1, members: 2 } as const;
const PART_BYTES = 64 << 10;
const BATCH_BYTES_MAX = 1 << 20;

/** Receives the batches that enter the state other than through `applyRemote`. */
export interface BatchListener {
  /** A batch of local updates has been journaled. It is not durable yet. */
  onSealed(batch: Batch): void;
  /** Recovery has replayed a batch from the journal. */
  onReplayed(batch: Batch): void;
}

export class ReplicaState implements StateOwner {
  /** This node's index in `env.nodes` and in version vectors. */
  readonly me: number;
  readonly store = new Store();
  readonly clock: HybridClock;
  /** The version vector: by origin, the sequence number of the last update applied. */
  readonly seen: number[];
  readonly early: EarlyRemovals;
  readonly #env: Env<Message>;
  readonly #listener: BatchListener;
  readonly #journal: DurableState;
  #members: MembersState;
  #isRunning = false;
  /** The open batch: local updates since the last `seal`. */
  readonly #open = new Writer();
  #openFrom = 0;

  constructor(env: Env<Message>, listener: BatchListener) {
    this.#env = env;
    this.#listener = listener;
    this.me = env.nodes.indexOf(env.id);
    this.seen = env.nodes.map(() => 0);
    this.early = new EarlyRemovals(env.nodes.length);
    this.#members = { epochs: env.nodes.map(() => 0), isInitialized: false, isReady: false };
    this.clock = new HybridClock(env);
    const { segmentBytes } = settingsOf(env);
    this.#journal = new DurableState(env, { name: 'crdt', segmentBytes, owner: this });
  }

  /** True from the end of recovery until a disk error. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  get members(): MembersState {
    return this.#members;
  }

  /** The journal position of the last record. It does not cover the open batch. */
  get journaled(): number {
    return this.#journal.position;
  }

  /** The journal position up to which records are durable. */
  get durable(): number {
    return this.#journal.durable;
  }

  recover(done: () => void): void {
    this.#journal.recover(() => {
      this.#isRunning = true;
      this.#env.log({ name: 'recovered', objects: this.store.size, updates: this.seen[this.me]! });
      done();
    });
  }

  endTurn(): void {
    if (!this.#isRunning) return;
    this.seal();
    this.#journal.flush();
  }

  /** Nothing to do: messages that wait for durability are flushed at the end of the turn. */
  onDurable(): void {}

  /** Fail-stop: the node goes silent. A restart recovers what is actually on disk. */
  onDiskError(operation: string, error: DiskError): void {
    this.#env.log({ name: 'disk-failed', operation, error });
    this.#isRunning = false;
  }

  // ---- local updates ----------------------------------------------------------------------------

  /** The journal position at which all current state is durable, including the open batch. */
  get position(): number {
    return this.#journal.position + (this.#open.length > 0 ? 1 : 0);
  }

  /** Applies a local update and adds it to the open batch. */
  write(name: string, { slot, value, stamp }: Write): void {
    assert(this.#isRunning, 'a local update before recovery, or after a disk error');
    assert(this.#members.isReady, 'a replica that has not caught up could reuse a dot');
    if (this.#open.length === 0) this.#openFrom = this.seen[this.me]!;
    const seq = ++this.seen[this.me]!;
    const replaces = this.store.get(name)?.get(slot) ?? [];
    const entry = value === null ? null : { origin: this.me, seq, stamp, value };
    const change: Change = { name, slot, replaces, entry };
    writeChange(change, this.#open);
    this.apply(change, this.position);
  }

  /** Bounds the size of batches. Peers apply a batch atomically, so call it only between atomic groups. */
  sealIfFull(): void {
    if (this.#open.length > BATCH_BYTES_MAX) this.seal();
  }

  /** Closes the open batch and journals it. Must be called before any other record is journaled. */
  seal(): void {
    if (this.#open.length === 0) return;
    const { me } = this;
    const after = this.seen.map((seq, origin) => (origin === me ? 0 : seq));
    const changes = this.#open.bytesView().slice();
    const batch: Batch = { origin: me, from: this.#openFrom, to: this.seen[me]!, after, changes };
    assert(batch.to > batch.from, 'each local update must take a sequence number');
    this.#open.clear();
    this.#record(RECORD.batch, (to) => batchCodec.encode(batch, to));
    this.#listener.onSealed(batch);
  }

  // ---- remote updates ---------------------------------------------------------------------------

  /** Journals an origin's next batch and applies the updates that are new. */
  applyRemote(batch: Batch, changes: readonly Change[]): void {
    this.seal();
    this.#record(RECORD.batch, (to) => batchCodec.encode(batch, to));
    this.#applyBatch(batch, changes);
  }

  #applyBatch({ origin, from, to }: Batch, changes: readonly Change[]): void {
    assert(changes.length === to - from, 'a batch must have one change per sequence number');
    const known = this.seen[origin]!;
    for (let i = Math.max(0, known - from); i < changes.length; i++)
      this.apply(changes[i]!, this.#journal.position);
    this.seen[origin] = Math.max(known, to);
    this.early.discardUpTo(origin, to);
  }

  protected apply(change: Change, position: number): void {
    const { entry, replaces } = change;
    for (const dot of replaces) if (!hasSeen(this.seen, dot.origin, dot.seq)) this.#removeEarly(change, dot);
    if (entry !== null && entry.stamp > 0) this.clock.observe(entry.stamp);
    const isRemoved = entry !== null && this.early.has(entry);
    this.store.apply(isRemoved ? { ...change, entry: null } : change, position);
  }

  /** Records an early removal if the entry that the change removes has not arrived yet. */
  #removeEarly({ name, slot }: Change, { origin, seq }: Dot): void {
    const entries = this.store.get(name)?.get(slot);
    if (!entries?.some((entry) => entry.origin === origin && entry.seq === seq))
      this.early.add({ origin, seq });
  }

  /** Journals and applies the result of an anti-entropy join. */
  merge(merged: Merged): void {
    this.seal();
    this.#record(RECORD.merged, (to) => writeMerged(merged, to));
    this.#applyMerged(merged);
  }

  #applyMerged({ changes, seen, early }: Merged): void {
    for (const change of changes) this.apply(change, this.#journal.position);
    this.#joinContext(seen, early);
  }

  #joinContext(seen: VersionVector, early: readonly Dot[]): void {
    for (const dot of early) if (!hasSeen(this.seen, dot.origin, dot.seq)) this.early.add(dot);
    for (let origin = 0; origin < this.seen.length; origin++) {
      this.seen[origin] = Math.max(this.seen[origin]!, seen[origin] ?? 0);
      this.early.discardUpTo(origin, this.seen[origin]!);
    }
  }

  changeMembers(members: MembersState): void {
    assert(covers(members.epochs, this.#members.epochs), 'a membership epoch must never decrease');
    this.seal();
    this.#members = members;
    this.#record(RECORD.members, (to) => membersState.encode(members, to));
  }

  #record(kind: number, write: (to: Writer) => void): void {
    assert(this.#open.length === 0, 'a record must not overtake the open batch');
    write(this.#journal.record().u8(kind));
  }

  // ---- recovery ---------------------------------------------------------------------------------

  readRecord(from: Reader): void {
    const kind = from.u8();
    if (kind === RECORD.members) this.#members = membersState.decode(from);
    else if (kind === RECORD.merged) this.#applyMerged(readMerged(from));
    else {
      const batch = batchCodec.decode(from);
      this.#applyBatch(batch, changesOf(batch));
      this.#listener.onReplayed(batch);
    }
  }

  capture(): Capture {
    assert(this.#open.length === 0, 'a checkpoint must not contain updates that are not journaled');
    const header = new Writer(64);
    vector.encode(this.seen, header.varint(this.clock.last));
    writeDots(this.early.list(), header);
    membersState.encode(this.#members, header);
    return new Checkpoint(header.bytesCopy(), new Snapshot(this.store, PART_BYTES));
  }

  restore(part: Uint8Array): void {
    const from = new Reader(part, 1);
    if (part[0] === HEADER) {
      this.clock.observe(from.varint());
      this.#joinContext(vector.decode(from), readDots(from));
      this.#members = membersState.decode(from);
      return;
    }
    while (from.remaining > 0) {
      const { name, slots } = readObject(from);
      for (const [slot, entries] of slots)
        for (const entry of entries) this.store.apply({ name, slot, replaces: [], entry }, 0);
    }
  }
}
