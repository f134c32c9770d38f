/**
 * Seeded histories of a key-value store with range reads, for tests and benchmarks. The store is independent
 * of the model `kv`. In each step, a random client invokes its operation, applies it, or completes it.
 */
import { KeyedRandom } from '../../../src/core/random.ts';
import { History, type NewOp } from '../../../src/index.ts';

type Mutator = 'put' | 'delete' | 'test-and-delete' | 'cas' | 'append';

export interface KvLoad {
  readonly seed: number;
  readonly ops: number;
  readonly clients: number;
  readonly keys: number;
  /** The number of keys that a range covers. */
  readonly width: number;
  /** Half of the operations are drawn from this list. The others are ranges and gets. */
  readonly mutators: readonly Mutator[];
  readonly rangeRatio: number;
  /** Half of the operations that time out take effect, possibly after the timeout. */
  readonly timeoutRatio: number;
  /** The number of distinct values; 0 makes each value unique. */
  readonly values: number;
  readonly hasLimits: boolean;
  /**
   * `stale`: one range has an old value at its first key. `torn`: ranges are slow and read each key at
   * another time, so that every key by itself stays linearizable. Either may happen to be explainable.
   */
  readonly defect: 'none' | 'stale' | 'torn';
  /** The fraction of the operations that precedes the defect. */
  readonly correctRatio: number;
  /** Records each range as a get of its first key, and changes nothing else. */
  readonly withoutRanges?: boolean;
}

export const KV_LOAD: KvLoad = {
  seed: 1,
  ops: 10_000,
  clients: 10,
  keys: 10,
  width: 3,
  mutators: ['put'],
  rangeRatio: 0.2,
  timeoutRatio: 0.01,
  values: 0,
  hasLimits: false,
  defect: 'none',
  correctRatio: 0.9,
};

/** A stale range misses this many writes. */
const STALE_WRITES = 7;
/** A torn range lasts this many further turns of its client. */
const TORN_TURNS = 12;

interface Request {
  readonly f: Mutator | 'get' | 'range';
  readonly key: number;
  readonly text: string;
  readonly expected: string;
  readonly limit: number | undefined;
  /** What a torn range read at its invocation, by offset from `key`. */
  readonly early: readonly (string | undefined)[];
  turns: number;
  result?: Pick<NewOp, 'type' | 'value' | 'error'>;
}

const keyName = (key: number): string => `k${String(key).padStart(4, '0')}`;

export function kvHistory(load: KvLoad): History {
  const random = new KeyedRandom(load.seed, 'kv').at(0);
  const versions = Array.from({ length: load.keys + load.width }, () => ['']);
  const current = (key: number): string => versions[key]!.at(-1)!;
  const offsets = Array.from({ length: load.width }, (_, i) => i);
  const ops: NewOp[] = [];
  let started = 0;
  let { defect } = load;
  const isDue = (): boolean => started > load.ops * load.correctRatio;

  function newRequest(): Request {
    const draw = random.unit();
    const read = draw < load.rangeRatio ? 'range' : 'get';
    const f = draw < 0.5 ? read : load.mutators[random.int(load.mutators.length)]!;
    const key = random.int(load.keys);
    const isTorn = f === 'range' && defect === 'torn' && isDue();
    return {
      f,
      key,
      text: `v${load.values === 0 ? started : random.int(load.values)};`,
      expected: current(key),
      limit: load.hasLimits && random.int(2) === 0 ? 1 + random.int(load.width) : undefined,
      early: isTorn ? offsets.map((i) => (random.int(2) === 0 ? current(key + i) : undefined)) : [],
      turns: isTorn ? TORN_TURNS : 0,
    };
  }

  function argument({ f, key, text, expected, limit }: Request): unknown {
    if (f === 'put' || f === 'append') return [keyName(key), text];
    if (f === 'cas') return [keyName(key), expected, text];
    if (f !== 'range' || load.withoutRanges) return keyName(key);
    const bounds = [keyName(key), keyName(key + load.width)];
    return limit === undefined ? bounds : [...bounds, limit];
  }

  function scan({ key, early, limit }: Request): unknown {
    const texts = offsets.map((i) => early[i] ?? current(key + i));
    if (defect === 'stale' && isDue()) {
      texts[0] = versions[key]!.at(-1 - STALE_WRITES) ?? '';
      defect = 'none';
    }
    if (load.withoutRanges) return texts[0];
    return texts.flatMap((text, i) => (text === '' ? [] : [[keyName(key + i), text]])).slice(0, limit);
  }

  function apply(request: Request): NonNullable<Request['result']> {
    const { f, key, text, expected } = request;
    if (f === 'get') return { type: 'ok', value: current(key) };
    if (f === 'range') return { type: 'ok', value: scan(request) };
    const value = f === 'test-and-delete' ? current(key) !== '' : argument(request);
    if (f === 'cas' && current(key) !== expected)
      return { type: 'fail', value, error: 'precondition-failed' };
    versions[key]!.push(f.endsWith('delete') ? '' : f === 'append' ? current(key) + text : text);
    return { type: 'ok', value };
  }

  const processes = Array.from({ length: load.clients }, (_, i) => i);
  const requests = new Map<number, Request>();
  const delayed: Request[] = [];
  const record = (client: number, request: Request): void => {
    const f = request.f === 'range' && load.withoutRanges ? 'get' : request.f;
    const event = request.result ?? { type: 'invoke', value: argument(request) };
    ops.push({ process: processes[client]!, f, timeNs: ops.length * 1e6, ...event });
  };
  while (ops.length < 2 * load.ops) {
    if (delayed.length > 0 && random.int(3 * load.clients) === 0) apply(delayed.shift()!);
    const client = random.int(load.clients);
    const request = requests.get(client);
    if (request === undefined) {
      if (started++ >= load.ops) continue;
      requests.set(client, newRequest());
      record(client, requests.get(client)!);
    } else if (request.result !== undefined) {
      record(client, request);
      requests.delete(client);
      if (request.result.type === 'info') processes[client]! += load.clients;
    } else if (request.turns > 0) request.turns--;
    else if (random.unit() >= load.timeoutRatio) request.result = apply(request);
    else {
      request.result = { type: 'info', value: argument(request), error: 'timeout' };
      if (random.int(2) === 0 && request.f !== 'range') delayed.push(request);
    }
  }
  return History.of(ops);
}
