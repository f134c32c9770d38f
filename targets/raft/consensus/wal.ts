/**
 * The write-ahead log (WAL): hard state and entries, stored in an SDK journal. An entry with an existing
 * index replaces that entry and all later ones. Compaction drops whole segments, so every segment starts with
 * the current hard state.
 */
import { type DiskError, type DurableEnv, Journal, type Reader, type Writer } from '../../../src/index.ts';
import { type Entry, writeEntry } from './entry.ts';

const RECORD = { hardState: 0, entry: 1, reset: 2 } as const;
/** The number of records between compaction points. */
const MARK_RECORDS = 256;
/** A group that is barely used has no queue of syncs to shorten. */
const PREALLOCATE_FROM_BYTES = 1 << 20;

export interface HardState {
  readonly term: number;
  /** Empty if this node has not voted in this term. */
  readonly vote: string;
  /** This node knows that the group has committed an entry; see `admission.ts`. */
  readonly isBootstrapped: boolean;
}

/** Callbacks to the node that owns the WAL. */
export interface WalOwner {
  hardState(): HardState;
  /** Receives the durable records, in order, during recovery. */
  readonly recovered: WalReader;
  onSynced(): void;
  onDiskError(operation: string, error: DiskError): void;
}

/** A visitor for WAL records. */
export interface WalReader {
  onHardState(state: HardState): void;
  /** The entry replaces any entry at the same index and all later ones. */
  onEntry(index: number, entry: Reader): void;
  /** A snapshot up to `index` has replaced all entries so far. */
  onReset(index: number): void;
}

/** A journal position, with the last index and hard state version written up to it. */
interface Mark {
  readonly position: number;
  index: number;
  readonly hardStateVersion: number;
}

export class Wal {
  readonly #journal: Journal;
  readonly #owner: WalOwner;
  /** The last index written, and a counter of hard state writes. */
  #index = 0;
  #hardStateVersion = 0;
  /** The marks of the turns that are not yet durable, oldest first, and the latest durable mark. */
  readonly #turns: Mark[] = [];
  #durable: Mark = { position: 0, index: 0, hardStateVersion: 0 };
  /** Positions up to which the journal can be dropped once a snapshot covers their index. */
  readonly #compactionPoints: Mark[] = [];

  constructor(env: DurableEnv, { segmentBytes, owner }: { segmentBytes: number; owner: WalOwner }) {
    this.#owner = owner;
    this.#journal = new Journal(env, {
      name: 'log',
      segmentBytes,
      preallocateFromBytes: PREALLOCATE_FROM_BYTES,
      owner: this.#journalOwner(),
    });
  }

  #journalOwner(): ConstructorParameters<typeof Journal>[1]['owner'] {
    const owner = this.#owner;
    return {
      writePreamble: (to) => writeHardState(owner.hardState(), to),
      readPreamble: (from) => owner.recovered.onHardState(readHardState(from)),
      readRecord: (from, position) => this.#read(from, position),
      onDurable: () => this.#onDurable(),
      onDiskError: (operation, error) => owner.onDiskError(operation, error),
    };
  }

  /** Replays all records to the owner. They are durable by the time `done` is called. */
  recover(done: () => void): void {
    this.#journal.recover(() => {
      this.#endTurn();
      this.#onDurable();
      done();
    });
  }

  #read(from: Reader, position: number): void {
    const reader = this.#owner.recovered;
    const kind = from.u8();
    if (kind === RECORD.hardState) reader.onHardState(readHardState(from));
    else {
      const index = from.varint();
      if (kind === RECORD.reset) reader.onReset(index);
      else reader.onEntry(index, from);
      this.#reached(index, position);
    }
  }

  #reached(index: number, position: number): void {
    this.#index = index;
    const last = this.#compactionPoints.at(-1)?.position ?? 0;
    if (position >= last + MARK_RECORDS)
      this.#compactionPoints.push({ position, index, hardStateVersion: 0 });
  }

  /** True if nothing has ever been written. */
  get isNew(): boolean {
    return this.#journal.position === 0;
  }

  /** The last index that will survive a crash. */
  get durableIndex(): number {
    return this.#durable.index;
  }

  get hardStateDurable(): boolean {
    return this.#durable.hardStateVersion === this.#hardStateVersion;
  }

  putHardState(state: HardState): void {
    this.#hardStateVersion++;
    writeHardState(state, this.#journal.record().u8(RECORD.hardState));
  }

  putEntry(index: number, entry: Entry): void {
    writeEntry(entry, this.#journal.record().u8(RECORD.entry).varint(index));
    this.#reached(index, this.#journal.position);
  }

  /** Records that the entries after `index` were truncated, whether or not they are durable. */
  truncated(index: number): void {
    this.#index = Math.min(this.#index, index);
    for (const mark of [...this.#turns, this.#durable]) mark.index = Math.min(mark.index, index);
  }

  /** Records that a snapshot up to `index` replaces all entries. */
  reset(index: number): void {
    this.truncated(0);
    this.#journal.record().u8(RECORD.reset).varint(index);
    this.#reached(index, this.#journal.position);
  }

  /** Drops the segments that a durable snapshot up to `index` has made obsolete. */
  dropUpTo(index: number): void {
    const points = this.#compactionPoints;
    let count = 0;
    while (count < points.length && points[count]!.index <= index) count++;
    if (count > 0) this.#journal.dropBefore(points[count - 1]!.position + 1);
    points.splice(0, count);
  }

  /** Call at the end of each turn. Starts an fsync if there are new records and none is in progress. */
  flush(): void {
    if (this.#journal.position > (this.#turns.at(-1) ?? this.#durable).position) this.#endTurn();
    this.#journal.flush();
  }

  #endTurn(): void {
    this.#turns.push({
      position: this.#journal.position,
      index: this.#index,
      hardStateVersion: this.#hardStateVersion,
    });
  }

  #onDurable(): void {
    const turns = this.#turns;
    const before = this.#durable;
    while (turns.length > 0 && turns[0]!.position <= this.#journal.durable) this.#durable = turns.shift()!;
    if (this.#durable !== before) this.#owner.onSynced();
  }
}

function writeHardState({ term, vote, isBootstrapped }: HardState, to: Writer): void {
  to.varint(term).string(vote).bool(isBootstrapped);
}

function readHardState(from: Reader): HardState {
  return { term: from.varint(), vote: from.string(), isBootstrapped: from.bool() };
}
