/**
 * Whether the cost of raft's store depends on its size, from 10 K to 10 M keys. Commands and responses are
 * bytes, with no network or log. Each size runs in a separate process.
 */
import type { Capture } from '../../src/index.ts';
import type { Operation } from '../../targets/raft/store/protocol.ts';
import { reads, transaction } from '../../targets/raft/store/requests.ts';
import { Store } from '../../targets/raft/store/store.ts';
import { type Bench, cpuMs } from './main.ts';
import { answer, type Figures, measureInSubprocess } from './shared/subprocess.ts';

const SIZES = [10_000, 100_000, 1_000_000, 10_000_000] as const;
const VALUE_BYTES = 100;
const RANGE_KEYS = 20;
const LOADED_AT_ONCE = 100;
/** Requests are generated in batches of this size, outside the measurement. */
const BATCH = 10_000;
const BATCHES = 20;
const BYTES_PER_MB = 1e6;

/** Scatters numbers over the keys deterministically. */
class Keys {
  readonly #count: number;
  #state = 1;

  constructor(count: number) {
    this.#count = count;
  }

  at(number: number): string {
    return `user/${String(number).padStart(11, '0')}`;
  }

  any(): string {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return this.at(Math.floor((this.#state / 0x1_0000_0000) * this.#count));
  }
}

const VALUES = Array.from({ length: 10 }, (_, i) => String(i).repeat(VALUE_BYTES));

function put(key: string, i = 0): Operation {
  return { f: 'put', key, value: VALUES[i % VALUES.length] };
}

function load(store: Store, keys: Keys, count: number): void {
  // Scattered, as hashed or user-chosen keys are.
  const stride = 7_368_787;
  for (let i = 0; i < count; i += LOADED_AT_ONCE) {
    const operations = Array.from({ length: LOADED_AT_ONCE }, (_, j) =>
      put(keys.at(((i + j) * stride) % count)),
    );
    store.apply(transaction({ do: operations }));
  }
}

/** Operations per CPU second in the best batch, which had the least interference. */
function opsPerCpuS(request: (i: number) => Uint8Array, run: (request: Uint8Array) => void): number {
  let bestMs = Number.POSITIVE_INFINITY;
  for (let batch = 0; batch < BATCHES; batch++) {
    const requests = Array.from({ length: BATCH }, (_, i) => request(i));
    const startedMs = cpuMs();
    for (const each of requests) run(each);
    bestMs = Math.min(bestMs, cpuMs() - startedMs);
  }
  return (1000 * BATCH) / bestMs;
}

function operations(store: Store, keys: Keys): Figures {
  const command = (request: Uint8Array) => void store.apply(request);
  const question = (request: Uint8Array) => void store.query(request);
  return {
    getsPerCpuS: opsPerCpuS(() => reads([{ f: 'get', key: keys.any() }]), question),
    rangesPerCpuS: opsPerCpuS(() => reads([{ f: 'range', from: keys.any(), limit: RANGE_KEYS }]), question),
    putsPerCpuS: opsPerCpuS((i) => transaction({ do: [put(keys.any(), i)] }), command),
    txnsPerCpuS: opsPerCpuS((i) => {
      const key = keys.any();
      const condition = { key, what: 'count', is: '>', to: 0 } as const;
      return transaction({ if: [condition], do: [put(key, i), { f: 'get', key: keys.any() }] });
    }, command),
  };
}

/** Takes a capture while the store is written to, and restores another store from it. */
function captured(store: Store, keys: Keys): Figures {
  const restored = new Store();
  const spent = { captureMs: 0, restoreMs: 0, longestPartMs: 0, longestPutMs: 0, captureMb: 0 };
  const timed = (run: () => void) => {
    const startedMs = performance.now();
    run();
    return performance.now() - startedMs;
  };
  let capture: Capture | undefined;
  let part: Uint8Array | null = null;
  const next = () => {
    capture ??= store.capture(1, 0);
    part = capture.next();
  };
  for (;;) {
    const partMs = timed(next);
    if (part === null) return spent;
    const bytes: Uint8Array = part;
    spent.captureMs += partMs;
    spent.longestPartMs = Math.max(spent.longestPartMs, partMs);
    spent.captureMb += bytes.length / BYTES_PER_MB;
    spent.restoreMs += timed(() => restored.restore(bytes));
    const request = transaction({ do: [put(keys.any())] });
    spent.longestPutMs = Math.max(
      spent.longestPutMs,
      timed(() => store.apply(request)),
    );
  }
}

function measured(count: number): Figures {
  const keys = new Keys(count);
  const store = new Store();
  const before = process.memoryUsage().rss;
  load(store, keys, count);
  const bytesPerKey = (process.memoryUsage().rss - before) / count;
  return { ...operations(store, keys), bytesPerKey, ...captured(store, keys) };
}

const bench: Bench = {
  about:
    `Keys of 16 bytes with values of ${VALUE_BYTES}; ranges of ${RANGE_KEYS} keys; transactions compare, put and get. ` +
    'Operations per second of CPU time, best of 20 batches; all memory of the process by key.',
  measure: async () =>
    SIZES.map((count) => ({
      what: `${count} keys`,
      figures: measureInSubprocess(import.meta.url, count, ['--expose-gc', '--max-old-space-size=8192']),
    })),
};

export default bench;

answer(import.meta.url, measured);
