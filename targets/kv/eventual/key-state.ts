/**
 * A replica's state for one key: its current values (*siblings*, if there are several) and a version vector
 * of all writes seen. Merging is commutative, associative and idempotent.
 *
 * This is the set form of dotted version vectors (Preguiça, Baquero, Almeida, Fonte and Gonçalves, "Brief
 * announcement: Efficient causality tracking in distributed storage systems with dotted version vectors",
 * PODC 2012). A sibling's dot identifies its write: the coordinating node and a unique sequence number. A
 * write replaces exactly what its client had read. Concurrent writes both survive, and a client that reads
 * before it writes creates no siblings by itself.
 *
 * A node coordinates writes only to keys for which it has all of its own earlier writes, so its entry in the
 * vector can stand for all of them.
 */
import { MalformedError, type Reader, type Writer } from '../../../src/index.ts';
import {
  advanced,
  covers,
  hasSeen,
  joined,
  NOTHING_SEEN,
  readVector,
  type VersionVector,
  writeVector,
} from '../../shared/version-vector.ts';

/** A write that has not been superseded. */
export interface Sibling {
  /** The dot: the coordinator's replica id, and its sequence number for the write. */
  readonly node: number;
  readonly seq: number;
  readonly value: Uint8Array;
  /** The writer's session token. A session that reads the value must also see these writes. */
  readonly dependencies: VersionVector;
}

export interface KeyState {
  readonly seen: VersionVector;
  /** Ordered by sequence number and then by node, newest last. Empty for a tombstone. */
  readonly siblings: readonly Sibling[];
}

export const UNWRITTEN: KeyState = { seen: NOTHING_SEEN, siblings: [] };

/** A write. A null value deletes; `context` is the version vector that the client had read. */
export interface Write {
  readonly node: number;
  /** Greater than every sequence number in the state and the context. */
  readonly seq: number;
  readonly context: VersionVector;
  readonly value: Uint8Array | null;
  readonly dependencies: VersionVector;
}

/** Replaces the siblings that the context covers. Concurrent siblings remain. */
export function applyWrite(state: KeyState, { node, seq, context, value, dependencies }: Write): KeyState {
  const kept = state.siblings.filter((each) => !hasSeen(context, each.node, each.seq));
  const own = value === null ? [] : [{ node, seq, value, dependencies }];
  const siblings = kept.length === 0 ? own : [...kept, ...own];
  return { seen: advanced(joined(state.seen, context), node, seq), siblings };
}

/** Merges two states. If one dominates the other, returns that same object. */
export function merged(a: KeyState, b: KeyState): KeyState {
  if (covers(a.seen, b.seen)) return a;
  if (covers(b.seen, a.seen)) return b;
  const siblings = [
    ...a.siblings.filter((each) => survivesIn(each, b)),
    ...b.siblings.filter((each) => !hasSeen(a.seen, each.node, each.seq)),
  ];
  return { seen: joined(a.seen, b.seen), siblings: siblings.sort(byAge) };
}

/** True unless the other state has seen the sibling and superseded it. */
function survivesIn({ node, seq }: Sibling, { seen, siblings }: KeyState): boolean {
  return !hasSeen(seen, node, seq) || siblings.some((each) => each.node === node && each.seq === seq);
}

function byAge(a: Sibling, b: Sibling): number {
  return a.seq - b.seq || a.node - b.node;
}

export function writeState({ seen, siblings }: KeyState, to: Writer): void {
  writeVector(seen, to);
  to.varint(siblings.length);
  for (const { node, seq, value, dependencies } of siblings) {
    to.varint(node).varint(seq).bytes(value);
    writeVector(dependencies, to);
  }
}

export function readState(from: Reader): KeyState {
  const seen = readVector(from);
  const count = from.varint();
  // A sibling takes at least four bytes. Reject a corrupt count before allocating for it.
  if (count * 4 > from.remaining) throw new MalformedError(`${count} siblings in ${from.remaining} bytes`);
  const siblings = new Array<Sibling>(count);
  for (let i = 0; i < count; i++)
    siblings[i] = {
      node: from.varint(),
      seq: from.varint(),
      value: from.bytes(),
      dependencies: readVector(from),
    };
  return { seen, siblings };
}

/** Like `readState`, but allocates nothing. */
export function skipState(from: Reader): void {
  skipVector(from);
  for (let siblings = from.varint(); siblings > 0; siblings--) {
    from.varint();
    from.varint();
    from.skipBytes();
    skipVector(from);
  }
}

function skipVector(from: Reader): void {
  for (let nodes = from.varint(); nodes > 0; nodes--) from.varint();
}
