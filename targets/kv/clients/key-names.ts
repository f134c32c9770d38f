/** Key names for the `keyNames` setting. A few such keys have the long hash chains of a large store. */
import { hashBytes } from '../../../src/index.ts';

/** The hashes in which these bits are zero fall into two leaves of two partitions. */
const SHARED_BITS = 0x7ff0_0000;
/** Their FNV-1a hashes are equal. */
const PREFIXES = ['declinate', 'macallums'] as const;

/** Returns a function that appends to a key the first suffix that makes it collide. */
export function collidingNames(): (key: string) => string {
  const names = new Map<string, string>();
  return (key) => names.get(key) ?? names.set(key, collidingName(key)).get(key)!;
}

function collidingName(key: string): string {
  const bytes = Buffer.from(`${key}/@@@`);
  const { length } = bytes;
  // Each character of the suffix holds six bits.
  for (let suffix = 0; (hashBytes(bytes, 0, length) & SHARED_BITS) !== 0; suffix++) {
    bytes[length - 1] = 0x40 | (suffix & 0x3f);
    bytes[length - 2] = 0x40 | ((suffix >> 6) & 0x3f);
    bytes[length - 3] = 0x40 | ((suffix >> 12) & 0x3f);
  }
  return bytes.toString();
}

/** Like `collidingNames`, but a key's lowest bit moves into a prefix, so pairs share their whole hash. */
export function twinNames(): (key: string) => string {
  const nameOf = collidingNames();
  return (key) => {
    const last = key.charCodeAt(key.length - 1);
    return nameOf(`${PREFIXES[last & 1]}/${key.slice(0, -1)}${String.fromCharCode(last & ~1)}`);
  };
}
