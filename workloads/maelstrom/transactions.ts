/** Transactions of random reads and writes on a pool of keys, with Maelstrom's defaults. */
import { type Generator, nextOpThen, type WorkloadOptions } from '../../src/index.ts';
import { KeyPool } from '../shared/key-pool.ts';

const WRITE_RATIO = 0.5;
const MAX_WRITES_PER_KEY = 16;

export function transactions(write: 'append' | 'w', options: WorkloadOptions): Generator {
  const lengthMax = Math.floor(Number(options.settings?.['max-txn-length'] ?? 4));
  const from = (start: KeyPool): Generator => {
    const generator: Generator = {
      op(context) {
        const { random } = context;
        let pool = start;
        const value = Array.from({ length: 1 + random.int(lengthMax) }, () => {
          const index = pool.pickIndex(random);
          const { key, writes } = pool.active[index]!;
          if (!random.chance(WRITE_RATIO)) return ['r', key, null];
          pool = pool.afterWrite(index, random);
          return [write, key, writes + 1];
        });
        return nextOpThen({ f: 'txn', value }, context, from(pool));
      },
      update: () => generator,
    };
    return generator;
  };
  const defaults = { keyCount: 10, keyDist: 'exponential', writeRatio: WRITE_RATIO } as const;
  return from(KeyPool.of({ maxWritesPerKey: MAX_WRITES_PER_KEY, ...options }, defaults));
}
