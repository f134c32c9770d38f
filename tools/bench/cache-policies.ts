/**
 * Hit rates of the eviction policies on the same requests, beside Belady's optimal policy, which evicts the
 * entry whose next use is farthest away ("A study of replacement algorithms for a virtual-storage computer",
 * 1966). That policy is optimal here because all values have the same size.
 */
import { MinHeap } from '../../src/index.ts';
import { MemoryTier } from '../../targets/cache/tiers/memory.ts';
import { policyOf } from '../../targets/cache/tiers/policies.ts';
import { NONE } from '../../targets/cache/tiers/slot-lists.ts';
import type { Bench, Row } from './main.ts';
import { zipf } from './shared/zipf.ts';

const REQUESTS = 500_000;
const KEYS = 50_000;
/** The size of one entry in the memory tier. */
const COPY_BYTES = 208;
const VALUE = { bytes: new Uint8Array(64), start: 0, end: 64 };

const POLICIES = ['lru', 'lfu', 'tinylfu'] as const;

/** Popular keys, interrupted by scans of keys that are used only once. */
function withScans(requests: Uint32Array): Uint32Array {
  return requests.map((key, i) => (Math.floor(i / 20_000) % 3 === 2 ? KEYS + i : key));
}

/** The popular keys change continuously. */
function drifting(requests: Uint32Array): Uint32Array {
  return requests.map((key, i) => key + Math.floor(i / 50_000) * KEYS);
}

/** A loop over more keys than fit. */
function loop(length: number): Uint32Array {
  return Uint32Array.from({ length: REQUESTS }, (_, i) => i % length);
}

function hitsOf(policy: string, requests: Uint32Array, entries: number): number {
  const memory = new MemoryTier({ budgetBytes: entries * COPY_BYTES, policy: policyOf(policy) });
  const bytes = new Uint8Array(4);
  const key = { bytes, start: 0, end: 4 };
  const info = { version: 1, lease: 0, load: 0, knownMs: 0, expiresMs: 0 };
  let hits = 0;
  for (const request of requests) {
    new DataView(bytes.buffer).setUint32(0, request);
    const slot = memory.find(key);
    if (slot === NONE) memory.put(key, VALUE, info);
    else {
      memory.touch(slot);
      hits++;
    }
  }
  return hits / requests.length;
}

/** Hits of the optimal policy. It does not admit a key whose next use is later than all cached ones. */
function optimum(requests: Uint32Array, entries: number): number {
  const next = nextUses(requests);
  /** The cached keys as a max-heap, by the index of their next use. */
  const heap = new MinHeap<number>((a, b) => a > b);
  const isThere = new Uint8Array(requests.length + 1);
  let [size, hits] = [0, 0];
  for (let at = 0; at < requests.length; at++) {
    if (isThere[at] === 1) {
      hits++;
      isThere[at] = 0;
      size--;
    }
    if (next[at] === requests.length) continue;
    isThere[next[at]!] = 1;
    heap.push(next[at]!);
    if (++size <= entries) continue;
    // Entries for keys that were requested again are stale. They precede `at`, so they never reach the top.
    isThere[heap.pop()] = 0;
    size--;
  }
  return hits / requests.length;
}

/** For each request, the index of the next one for the same key, or the length if there is none. */
function nextUses(requests: Uint32Array): Uint32Array {
  const next = new Uint32Array(requests.length);
  const seen = new Map<number, number>();
  for (let at = requests.length - 1; at >= 0; at--) {
    next[at] = seen.get(requests[at]!) ?? requests.length;
    seen.set(requests[at]!, at);
  }
  return next;
}

function row(what: string, requests: Uint32Array, entries: number): Row {
  const ratios = POLICIES.map((policy) => [policy, hitsOf(policy, requests, entries)] as const);
  return {
    what: `${what}, ${entries} copies`,
    figures: { ...Object.fromEntries(ratios), optimum: optimum(requests, entries) },
  };
}

const bench: Bench = {
  about: `Share of ${REQUESTS} requests that are hits; Zipf's law over ${KEYS} keys, s as given.`,
  async measure() {
    const popular = zipf({ keys: KEYS, exponent: 0.99, count: REQUESTS });
    const flat = zipf({ keys: KEYS, exponent: 0.7, count: REQUESTS });
    return [
      ...[500, 5000, 25_000].map((entries) => row('Zipf, s = 0.99', popular, entries)),
      row(
        'Zipf, s = 1.3, ten times the requests',
        zipf({ keys: KEYS, exponent: 1.3, count: 10 * REQUESTS }),
        25_000,
      ),
      row(
        'Zipf, s = 1.5, ten times the requests',
        zipf({ keys: KEYS, exponent: 1.5, count: 10 * REQUESTS }),
        5000,
      ),
      row('Zipf, s = 0.7', flat, 5000),
      row('Zipf, s = 0.99, a third of the time scans', withScans(popular), 5000),
      row('Zipf, s = 0.99, other keys every 50 000', drifting(popular), 5000),
      row('a loop over 6000 keys', loop(6000), 5000),
    ];
  },
};

export default bench;
