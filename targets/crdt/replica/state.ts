/**
 * The state of a replica: its objects, the version vector of the updates applied to them, and the membership.
 * They change together, and every change is a journal record. Periodic checkpoints replace older records.
 *
 * This is the lowest layer of a replica, which is one object built from a chain of subclasses: state →
 * broadcast → catch-up → membership → burials → serving → replica.
 */
import {
  type Capture,
  type DiskError,
  DurableState,
  type Env,
  Reader,
  type StateOwner,
  Writer,
} from '../../../src/index.ts';
import { hasSeen, type VersionVector } from '../../shared/version-vector.ts';
import { EarlyRemovals, readDots, writeDots } from '../data/early-removals.ts';
import type { Change, Dot } from '../data/entry.ts';
import { readObject } from '../data/object-codec.ts';
import { Snapshot } from '../data/snapshot.ts';
import { Store } from '../data/store.ts';
import type { Message } from '../messages.ts';
import { type CrdtSettings, settingsOf } from '../settings.ts';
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

export abstract class State implements StateOwner {
  protected readonly env: Env<Message>;
  protected readonly settings: CrdtSettings;
  /** This node's index in `env.nodes` and in version vectors. */
  protected readonly me: number;
  protected readonly store = new Store();
  protected readonly journal: DurableState;
  protected readonly clock: HybridClock;
  protected isRunning = false;
  /** The version vector: by origin, the sequence number of the last update applied. */
  protected seen: number[];
  protected readonly early: EarlyRemovals;
  protected members: MembersState;
  /** The open batch: local updates since the last `seal`. */
  readonly #open = new Writer();
  #openFrom = 0;

  constructor(env: Env<Message>) {
    this.env = env;
    this.settings = settingsOf(env);
    this.me = env.nodes.indexOf(env.id);
    this.seen = env.nodes.map(() => 0);
    this.early = new EarlyRemovals(env.nodes.length);
    this.members = { epochs: env.nodes.map(() => 0), isInitialized: false, isReady: false };
    this.clock = new HybridClock(env);
    const { segmentBytes } = this.settings;
    this.journal = new DurableState(env, { name: 'crdt', segmentBytes, owner: this });
  }

  start(): void {
    this.journal.recover(() => {
      this.isRunning = true;
      this.env.log({ name: 'recovered', objects: this.store.size, updates: this.seen[this.me]! });
      this.onRecovered();
    });
  }

  protected abstract onRecovered(): void;

  endTurn(): void {
    if (!this.isRunning) return;
    this.seal();
    this.journal.flush();
  }

  /** Nothing to do: messages that wait for durability are flushed at the end of the turn. */
  onDurable(): void {}

  /** Fail-stop: the node goes silent. A restart recovers what is actually on disk. */
  onDiskError(operation: string, error: DiskError): void {
    this.env.log({ name: 'disk-failed', operation, error });
    this.isRunning = false;
  }

  // ---- local updates ----------------------------------------------------------------------------

  /** The journal position at which all current state is durable, including the open batch. */
  protected get position(): number {
    return this.journal.position + (this.#open.length > 0 ? 1 : 0);
  }

  /** Applies a local update and adds it to the open batch. */
  protected write(name: string, { slot, value, stamp }: Write): void {
    if (this.#open.length === 0) this.#openFrom = this.seen[this.me]!;
    const seq = this.nextSeq();
    const replaces = this.store.get(name)?.get(slot) ?? [];
    const entry = value === null ? null : { origin: this.me, seq, stamp, value };
    const change: Change = { name, slot, replaces, entry };
    writeChange(change, this.#open);
    this.apply(change, this.position);
    if (this.#open.length > BATCH_BYTES_MAX) this.seal();
  }

  protected nextSeq(): number {
    return ++this.seen[this.me]!;
  }

  /** Closes the open batch and journals it. Must be called before any other record is journaled. */
  protected seal(): void {
    if (this.#open.length === 0) return;
    const { me } = this;
    const after = this.seen.map((seq, origin) => (origin === me ? 0 : seq));
    const changes = this.#open.bytesView().slice();
    const batch: Batch = { origin: me, from: this.#openFrom, to: this.seen[me]!, after, changes };
    this.#open.clear();
    this.#record(RECORD.batch, (to) => batchCodec.encode(batch, to));
    this.onBatchMade(batch);
  }

  protected abstract onBatchMade(batch: Batch): void;

  // ---- remote updates ---------------------------------------------------------------------------

  /** Journals an origin's next batch and applies the updates that are new. */
  protected take(batch: Batch, changes: readonly Change[]): void {
    this.seal();
    this.#record(RECORD.batch, (to) => batchCodec.encode(batch, to));
    this.#applyAll(batch, changes);
  }

  #applyAll({ origin, from, to }: Batch, changes: readonly Change[]): void {
    const known = this.seen[origin]!;
    for (let i = Math.max(0, known - from); i < changes.length; i++)
      this.apply(changes[i]!, this.journal.position);
    this.seen[origin] = Math.max(known, to);
    this.early.discardUpTo(origin, to);
  }

  protected apply(change: Change, position: number): void {
    const { entry, replaces } = change;
    for (const dot of replaces) if (!hasSeen(this.seen, dot.origin, dot.seq)) this.#removeEarly(change, dot);
    if (entry !== null && entry.stamp > 0) this.clock.observe(entry.stamp);
    const isGone = entry !== null && this.early.has(entry);
    this.store.apply(isGone ? { ...change, entry: null } : change, position);
  }

  /** Records an early removal if the entry that the change removes has not arrived yet. */
  #removeEarly({ name, slot }: Change, { origin, seq }: Dot): void {
    const entries = this.store.get(name)?.get(slot);
    if (!entries?.some((entry) => entry.origin === origin && entry.seq === seq))
      this.early.add({ origin, seq });
  }

  /** Journals and applies the result of an anti-entropy join. */
  protected takeMerged(merged: Merged): void {
    this.seal();
    this.#record(RECORD.merged, (to) => writeMerged(merged, to));
    this.#applyMerged(merged);
  }

  #applyMerged({ changes, seen, early }: Merged): void {
    for (const change of changes) this.apply(change, this.journal.position);
    this.#know(seen, early);
  }

  #know(seen: VersionVector, early: readonly Dot[]): void {
    for (const dot of early) if (!hasSeen(this.seen, dot.origin, dot.seq)) this.early.add(dot);
    for (let origin = 0; origin < this.seen.length; origin++) {
      this.seen[origin] = Math.max(this.seen[origin]!, seen[origin] ?? 0);
      this.early.discardUpTo(origin, this.seen[origin]!);
    }
  }

  protected changeMembers(members: MembersState): void {
    this.seal();
    this.members = members;
    this.#record(RECORD.members, (to) => membersState.encode(members, to));
  }

  #record(kind: number, write: (to: Writer) => void): void {
    write(this.journal.record().u8(kind));
  }

  // ---- recovery ---------------------------------------------------------------------------------

  readRecord(from: Reader): void {
    const kind = from.u8();
    if (kind === RECORD.members) this.members = membersState.decode(from);
    else if (kind === RECORD.merged) this.#applyMerged(readMerged(from));
    else {
      const batch = batchCodec.decode(from);
      this.#applyAll(batch, changesOf(batch));
      this.onBatchRecovered(batch);
    }
  }

  protected abstract onBatchRecovered(batch: Batch): void;

  capture(): Capture {
    const header = new Writer(64);
    vector.encode(this.seen, header.varint(this.clock.last));
    writeDots(this.early.list(), header);
    membersState.encode(this.members, header);
    return new Checkpoint(header.bytesCopy(), new Snapshot(this.store, PART_BYTES));
  }

  restore(part: Uint8Array): void {
    const from = new Reader(part, 1);
    if (part[0] === HEADER) {
      this.clock.observe(from.varint());
      this.#know(vector.decode(from), readDots(from));
      this.members = membersState.decode(from);
      return;
    }
    while (from.remaining > 0) {
      const { name, slots } = readObject(from);
      for (const [slot, entries] of slots)
        for (const entry of entries) this.store.apply({ name, slot, replaces: [], entry }, 0);
    }
  }
}
