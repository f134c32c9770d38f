/**
 * A block: entries in key order.
 *
 *     entry:  key | value length + 1, or 0 for a tombstone | value
 */
import { Reader } from '../../wire/reader.ts';
import type { Writer } from '../../wire/writer.ts';

/** Null is a tombstone. */
export type Value = Uint8Array | null;

export function appendValue(value: Value, to: Writer): void {
  if (value === null) to.varint(0);
  else to.varint(value.length + 1).raw(value);
}

/** A view into `bytes`, which `from` reads. */
export function takeValue(from: Reader, bytes: Uint8Array): Value {
  const start = skipValue(from);
  return start < 0 ? null : bytes.subarray(start, from.offset);
}

/** Returns where the value starts, or -1 for a tombstone. */
function skipValue(from: Reader): number {
  const size = from.varint() - 1;
  if (size < 0) return -1;
  from.offset += size;
  return from.offset - size;
}

export function keysOf(block: Uint8Array): string[] {
  const keys: string[] = [];
  for (const reader = new Reader(block); reader.remaining > 0; skipValue(reader))
    keys.push(reader.newString());
  return keys;
}

/** Compares bytes, because decoding every key would dominate a lookup. Undefined if the key is absent. */
export function findInBlock(block: Uint8Array, key: Uint8Array): Value | undefined {
  for (const reader = new Reader(block); reader.remaining > 0; skipValue(reader)) {
    const start = reader.skipBytes();
    if (reader.offset - start !== key.length) continue;
    // Neighbouring keys differ at the end.
    let i = key.length - 1;
    while (i >= 0 && block[start + i] === key[i]) i--;
    if (i < 0) return takeValue(reader, block);
  }
  return undefined;
}
