/** Key names for `keyNames=colliding`. A few such keys have the long hash chains of a large store. */
import { hashBytes } from '../../../src/index.ts';

/** The hashes in which these bits are zero fall into two leaves of two partitions. */
const SHARED_BITS = 0x7ff0_0000;

const names = new Map<string, string>();

/** The key with the first suffix that makes it collide. */
export function collidingName(key: string): string {
  for (let suffix = 0; !names.has(key); suffix++) {
    const name = `${key}/${suffix}`;
    const bytes = Buffer.from(name);
    if ((hashBytes(bytes, 0, bytes.length) & SHARED_BITS) === 0) names.set(key, name);
  }
  return names.get(key)!;
}
