/**
 * A run of bytes inside a larger array. Keys and versions are looked at where they lie, in a command or in a
 * block of the store: one slice is pointed at one after another, and nothing is copied or allocated for it.
 */

/** Below this a loop is faster than the call of a built-in function. */
const SHORT_BYTES = 48;

const NO_BYTES = new Uint8Array(0);

export class Slice {
  bytes: Uint8Array = NO_BYTES;
  start = 0;
  end = 0;

  /** Points at other bytes. */
  set(bytes: Uint8Array, start = 0, end = bytes.length): this {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    return this;
  }

  get length(): number {
    return this.end - this.start;
  }

  /** Points at the same bytes as the other one, which may move on. */
  copyOf({ bytes, start, end }: Slice): this {
    return this.set(bytes, start, end);
  }

  writeTo(bytes: Uint8Array, at: number): void {
    if (this.length > SHORT_BYTES) {
      bytes.set(this.bytes.subarray(this.start, this.end), at);
      return;
    }
    const from = this.bytes;
    for (let i = this.start, to = at; i < this.end; i++, to++) bytes[to] = from[i]!;
  }

  /** Bytes of its own. */
  toBytes(): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.bytes.subarray(this.start, this.end));
  }
}

/** Less than 0, 0 or more than 0, as the first comes before the second, is equal to it or comes after it. */
export function compareBytes(a: Slice, b: Slice): number {
  const aBytes = a.bytes;
  const bBytes = b.bytes;
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const difference = aBytes[a.start + i]! - bBytes[b.start + i]!;
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}
