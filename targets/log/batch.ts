/**
 * A batch: what a producer sends, what is on the disk, and what a consumer gets, all in the same bytes. Only
 * producers and consumers look at its records; a node reads the head, which has a fixed size, and writes two
 * things into it: where the batch stands, and the epoch of the leader that put it there. The checksum covers
 * all the rest, so that it is reckoned once, by the producer, and holds on every disk.
 *
 *   0 size, of the whole batch   4 checksum, of all from 20 on   8 base offset   16 leader's epoch
 *   20 kind   21 span   25 producer   33 producer's epoch   37 sequence   41 time   49 records
 *
 * A record is the distance of its offset from the base, a key and a value. After a compaction some are gone,
 * and the batch still spans their offsets.
 */
import { crc32, MalformedError, Reader, Writer } from '../../src/index.ts';

export const HEAD_BYTES = 49;
const SUMMED_FROM = 20;

/**
 * `data`: records that count at once. `transactional`: records that count when their transaction commits.
 * `commit` and `abort`: the end of a transaction in this partition; no records, one offset.
 */
export type BatchKind = 'data' | 'transactional' | 'commit' | 'abort';

const KINDS: readonly BatchKind[] = ['data', 'transactional', 'commit', 'abort'];

/** Who wrote a batch. `id` 0: a producer that does not mind duplicates. */
export interface Producer {
  readonly id: number;
  readonly epoch: number;
}

export const NOBODY: Producer = { id: 0, epoch: 0 };

export interface BatchHead {
  /** Bytes of the whole batch. */
  readonly size: number;
  /** Offset of the first record; that after the last one is `baseOffset + span`. */
  readonly baseOffset: number;
  readonly span: number;
  /** Of the leader that gave it its offset. */
  readonly epoch: number;
  readonly kind: BatchKind;
  readonly producer: Producer;
  /** Number of the first record among all that the producer has sent to the partition in its epoch. */
  readonly sequence: number;
  /** Wall clock of the producer, milliseconds since 1970. */
  readonly timeMs: number;
}

/** A message. A null value says that the key is deleted; a null key, that there is none. */
export interface LogRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
}

export interface PlacedRecord extends LogRecord {
  readonly offset: number;
}

/** What a new batch is to say of itself; its place is the leader's business. */
export type BatchOrigin = Pick<BatchHead, 'kind' | 'producer' | 'sequence' | 'timeMs'>;

/** The bytes of a new batch. A marker, which ends a transaction, has no records. */
export function encodeBatch(origin: BatchOrigin, records: readonly LogRecord[]): Uint8Array {
  return batchOf(newHead(origin, records.length), writerFor(records), (to) => {
    for (let i = 0; i < records.length; i++) writeRecord(to, i, records[i]!);
  });
}

function newHead({ kind, producer, sequence, timeMs }: BatchOrigin, count: number): Omit<BatchHead, 'size'> {
  return { kind, producer, sequence, timeMs, baseOffset: 0, epoch: 0, span: Math.max(1, count) };
}

/** The records of a new batch, one after another, for whoever has too many to make an object of each. */
export class BatchBuilder {
  count = 0;
  /** With room for the head, so that the records need not move. */
  readonly #batch = new Writer(64).raw(new Uint8Array(HEAD_BYTES));

  get size(): number {
    return this.#batch.length;
  }

  /** Key and value are what the writers hold now. */
  add(key: Writer, value: Writer | null): void {
    const to = this.#batch.varint(this.count++);
    to.varint(key.length + 1).raw(key.buffer, 0, key.length);
    if (value === null) to.varint(0);
    else to.varint(value.length + 1).raw(value.buffer, 0, value.length);
  }

  /** In the builder's own bytes: nothing may be added afterwards. */
  encode(origin: BatchOrigin): Uint8Array {
    const { length } = this.#batch;
    return batchOf(newHead(origin, this.count), this.#batch.clear(), (to) => {
      to.length = length;
    });
  }
}

/** The same for records that have offsets already: what a compaction leaves of a batch. */
export function encodePlaced(head: Omit<BatchHead, 'size'>, records: readonly PlacedRecord[]): Uint8Array {
  return batchOf(head, writerFor(records), (to) => {
    for (const record of records) writeRecord(to, record.offset - head.baseOffset, record);
  });
}

function batchOf(head: Omit<BatchHead, 'size'>, to: Writer, writeRecords: (to: Writer) => void): Uint8Array {
  to.u32(0).u32(0).f64(head.baseOffset).u32(head.epoch).u8(KINDS.indexOf(head.kind)).u32(head.span);
  to.f64(head.producer.id).u32(head.producer.epoch).u32(head.sequence).f64(head.timeMs);
  writeRecords(to);
  return to
    .patchU32(0, to.length)
    .patchU32(4, crc32(to.buffer, SUMMED_FROM, to.length))
    .bytesView();
}

/** With room for the numbers before keys and values. */
function writerFor(records: readonly LogRecord[]): Writer {
  const bytes = records.reduce(
    (sum, { key, value }) => sum + 8 + (key?.length ?? 0) + (value?.length ?? 0),
    8,
  );
  return new Writer(HEAD_BYTES + bytes);
}

function writeRecord(to: Writer, distance: number, { key, value }: LogRecord): void {
  to.varint(distance);
  writeOptional(to, key);
  writeOptional(to, value);
}

/** Null is 0, and all else has its length plus one before it. */
function writeOptional(to: Writer, bytes: Uint8Array | null): void {
  if (bytes === null) to.varint(0);
  else to.varint(bytes.length + 1).raw(bytes);
}

/**
 * The head of the batch that begins at `at`. Throws `MalformedError` where there is no room for one, or its
 * size is nonsense; that the rest is there and undamaged is for `isWhole` to say.
 */
export function readHead(bytes: Uint8Array, at = 0): BatchHead {
  const reader = new Reader(bytes, at);
  const size = reader.u32();
  if (size < HEAD_BYTES) throw new MalformedError(`a batch of ${size} bytes at ${at}`);
  reader.offset += 4;
  const baseOffset = reader.f64();
  const epoch = reader.u32();
  const kind = KINDS[reader.u8()];
  if (kind === undefined) throw new MalformedError(`a batch of an unknown kind at ${at}`);
  const span = reader.u32();
  const producer = { id: reader.f64(), epoch: reader.u32() };
  return { size, baseOffset, epoch, kind, span, producer, sequence: reader.u32(), timeMs: reader.f64() };
}

/** Whether the batch that begins at `at` is there to its end, and as its producer made it. */
export function isWhole(bytes: Uint8Array, at = 0): boolean {
  if (bytes.length - at < HEAD_BYTES) return false;
  const size = u32At(bytes, at);
  if (size < HEAD_BYTES || size > bytes.length - at) return false;
  return u32At(bytes, at + 4) === crc32(bytes, at + SUMMED_FROM, at + size);
}

function u32At(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
}

/** Gives the batch its place, in its own bytes. */
export function place(
  bytes: Uint8Array,
  { baseOffset, epoch }: Pick<BatchHead, 'baseOffset' | 'epoch'>,
): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, HEAD_BYTES);
  view.setFloat64(8, baseOffset, true);
  view.setUint32(16, epoch, true);
}

/** The heads of the batches that stand one after another, and where each begins. */
export function* headsOf(bytes: Uint8Array): Generator<{ readonly at: number; readonly head: BatchHead }> {
  for (let at = 0; at < bytes.length; ) {
    const head = readHead(bytes, at);
    yield { at, head };
    at += head.size;
  }
}

/**
 * The batches from this offset on. A compaction joins batches, so that one may hold records of both sides
 * of where a follower's log ends: of that one, what is before goes.
 */
export function cutBefore(batches: Uint8Array, offset: number): Uint8Array {
  const head = readHead(batches);
  if (head.baseOffset >= offset) return batches;
  const span = head.baseOffset + head.span - offset;
  const left = recordsOf(batches).filter((record) => record.offset >= offset);
  const first = encodePlaced({ ...head, baseOffset: offset, span }, left);
  const rest = batches.subarray(head.size);
  const cut = new Uint8Array(first.length + rest.length);
  cut.set(first);
  cut.set(rest, first.length);
  return cut;
}

/** The records of the batch that begins at `at`; they lie in its bytes. */
export function recordsOf(bytes: Uint8Array, at = 0): PlacedRecord[] {
  const { size, baseOffset } = readHead(bytes, at);
  const reader = new Reader(bytes, at + HEAD_BYTES, at + size);
  const records: PlacedRecord[] = [];
  while (reader.remaining > 0) {
    const offset = baseOffset + reader.varint();
    const key = readOptional(reader, bytes);
    records.push({ offset, key, value: readOptional(reader, bytes) });
  }
  return records;
}

function readOptional(reader: Reader, bytes: Uint8Array): Uint8Array | null {
  const size = reader.varint() - 1;
  if (size < 0) return null;
  const at = reader.offset;
  if (size > reader.remaining) throw new MalformedError(`${size} bytes wanted at ${at}`);
  reader.offset += size;
  return bytes.subarray(at, at + size);
}
