/**
 * Zipfian requests: the k-th key has a share proportional to 1 / k^s. Deterministic, so that all systems get
 * the same requests.
 */
import { KeyedRandom } from '../../../src/index.ts';

export interface ZipfOptions {
  readonly keys: number;
  /** The exponent s; between 0.6 and 1 in most measured caches. */
  readonly exponent: number;
  readonly count: number;
}

/** Key numbers from 0. Keys of adjacent rank do not have adjacent numbers. */
export function zipf({ keys, exponent, count }: ZipfOptions): Uint32Array {
  const sums = new Float64Array(keys);
  let sum = 0;
  for (let rank = 0; rank < keys; rank++) {
    sum += Math.exp(-exponent * Math.log(rank + 1));
    sums[rank] = sum;
  }
  const order = new KeyedRandom(2, 'order').shuffle(Array.from(sums.keys()));
  const random = new KeyedRandom(1, 'zipf');
  return Uint32Array.from({ length: count }, () => order[rankAt(sums, random.unit() * sum)]!);
}

function rankAt(sums: Float64Array, at: number): number {
  let [low, high] = [0, sums.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sums[middle]! < at) low = middle + 1;
    else high = middle;
  }
  return low;
}
