/** Little-endian words, as they are in a guest's memory. A 64-bit word is exact up to 53 bits. */

const WORD = 2 ** 32;

export const PAGE_BYTES = 4096;

export function readLong(bytes: Buffer, at: number): number {
  return bytes.readInt32LE(at + 4) * WORD + bytes.readUInt32LE(at);
}

export function writeLong(bytes: Buffer, at: number, value: number): void {
  bytes.writeInt32LE(value | 0, at);
  bytes.writeInt32LE(Math.floor(value / WORD) | 0, at + 4);
}

export function longs(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (let i = 0; i < values.length; i++) writeLong(bytes, 8 * i, values[i]!);
  return bytes;
}

export function ints(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (let i = 0; i < values.length; i++) bytes.writeInt32LE(values[i]! | 0, 4 * i);
  return bytes;
}

/** The parts, followed by zeros up to the size of a structure. */
export function padded(size: number, ...parts: readonly Uint8Array[]): Buffer {
  return Buffer.concat(parts, size);
}

export function cString(text: string): Buffer {
  return Buffer.from(`${text}\0`);
}

export function roundedToPages(bytes: number): number {
  return Math.ceil(bytes / PAGE_BYTES) * PAGE_BYTES;
}
