/**
 * The updates that a replica made in one turn, as one message for all peers: a *delta* of its state (Almeida,
 * Shoker and Baquero, "Delta state replicated data types", 2018). It carries the origin's version vector, and
 * a replica applies it only once it covers that vector. This gives causal delivery for a few bytes per batch.
 */
import { type Codec, MalformedError, Reader, type Writer, wire } from '../../../src/index.ts';
import { readVector, type VersionVector, writeVector } from '../../shared/version-vector.ts';
import type { Change, Dot, Entry } from '../data/entry.ts';
import { STAMP_MAX } from './hybrid-clock.ts';

export interface Batch {
  readonly origin: number;
  /** The batch contains the origin's updates with sequence numbers in (`from`, `to`]. */
  readonly from: number;
  readonly to: number;
  /** Causal dependencies: the updates of other replicas that the origin had seen. */
  readonly after: VersionVector;
  /** One encoded change per sequence number; see `writeChange`. */
  readonly changes: Uint8Array;
}

const { bytes, record, uint } = wire;

export const vector: Codec<VersionVector> = { encode: writeVector, decode: readVector };
export const batch: Codec<Batch> = record({
  origin: uint,
  from: uint,
  to: uint,
  after: vector,
  changes: bytes,
});

/** Flags in the varint that precedes the removed dots. Its remaining bits are their count. */
const HAS_ENTRY = 1;
const HAS_STAMP = 2;

/** The entry's dot is omitted, because it follows from the change's index in the batch. */
export function writeChange({ name, slot, replaces, entry }: Change, to: Writer): void {
  const flags = entry === null ? 0 : entry.stamp === 0 ? HAS_ENTRY : HAS_ENTRY | HAS_STAMP;
  to.string(name)
    .string(slot)
    .varint(replaces.length * 4 + flags);
  for (const { origin, seq } of replaces) to.varint(origin).varint(seq);
  if (entry === null) return;
  to.string(entry.value);
  if (entry.stamp !== 0) to.varint(entry.stamp);
}

export function readChange(from: Reader, origin: number, seq: number): Change {
  const name = from.string();
  const slot = from.string();
  const head = from.varint();
  const replaces: Dot[] = [];
  for (let count = Math.floor(head / 4); count > 0; count--)
    replaces.push({ origin: from.varint(), seq: from.varint() });
  if ((head & HAS_ENTRY) === 0) return { name, slot, replaces, entry: null };
  const value = from.string();
  const entry: Entry = { origin, seq, value, stamp: (head & HAS_STAMP) === 0 ? 0 : from.varint() };
  return { name, slot, replaces, entry };
}

/** Decodes one change per sequence number. Throws `MalformedError` if they do not match the batch's range. */
export function changesOf({ origin, from, to, changes }: Batch): Change[] {
  const reader = new Reader(changes);
  const found: Change[] = [];
  for (let seq = from + 1; seq <= to; seq++) found.push(readChange(reader, origin, seq));
  if (reader.remaining > 0)
    throw new MalformedError(`${reader.remaining} bytes follow the last of ${found.length} updates`);
  return found;
}

/** Like `changesOf`, for an untrusted batch from the network: also validates origins and timestamps. */
export function checkedChangesOf(batch: Batch, nodes: number): Change[] {
  const isNode = (node: number) => node < nodes;
  if (!isNode(batch.origin))
    throw new MalformedError(`origin ${batch.origin} is not one of the ${nodes} nodes`);
  if (batch.to <= batch.from) throw new MalformedError(`the range (${batch.from}, ${batch.to}] is empty`);
  const found = changesOf(batch);
  for (const { replaces, entry } of found) {
    if (!replaces.every(({ origin }) => isNode(origin)))
      throw new MalformedError('it replaces a dot of an unknown origin');
    if (entry !== null && entry.stamp > STAMP_MAX)
      throw new MalformedError(`its timestamp ${entry.stamp} is out of range`);
  }
  return found;
}
