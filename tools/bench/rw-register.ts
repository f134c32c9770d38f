/**
 * The cost of the rw-register checker, on histories of a serial store with many processes. Mini-transactions
 * read one or two keys and overwrite some of them; keys are retired after a number of writes; some
 * transactions fail or are indeterminate. Blind writes, whose versions are ordered only by real time, serve
 * as a comparison. Each size runs in a separate process to isolate its memory; building the history is not
 * timed.
 */
import { type RwRegisterOptions, rwRegister } from '../../checkers/rw-register/index.ts';
import { KeyedRandom } from '../../src/core/random.ts';
import type { Bench, Row } from './main.ts';
import { checkedTxns } from './shared/checked-txns.ts';
import { type SerialStore, serialTxns } from './shared/serial-txns.ts';
import { answer, type Figures, measureInSubprocess } from './shared/subprocess.ts';

interface Load {
  readonly txns: number;
  readonly processes: number;
  readonly writesPerKey: number;
  readonly blind: boolean;
  readonly options: RwRegisterOptions;
}

type Micro = readonly [f: string, key: number, value: number | null];

const LIVE_KEYS = 10;
const WRITE_RATIO = 0.5;

const defaults = { processes: 20, writesPerKey: 32, blind: false, options: {} };
const LOADS: readonly Load[] = [
  { ...defaults, txns: 10_000 },
  { ...defaults, txns: 100_000 },
  { ...defaults, txns: 1_000_000 },
  { ...defaults, txns: 1_000_000, writesPerKey: 100_000 },
  { ...defaults, txns: 1_000_000, processes: 200 },
  { ...defaults, txns: 1_000_000, blind: true },
  { ...defaults, txns: 1_000_000, options: { sequentialKeys: true, linearizableKeys: true } },
];

/** The keys in use, and their values. */
class Registers implements SerialStore<Micro[]> {
  readonly #random: KeyedRandom;
  readonly #load: Load;
  readonly #keys = Array.from({ length: LIVE_KEYS }, (_, key) => key);
  readonly #asked = new Map<number, number>();
  readonly #values = new Map<number, number>();
  #nextKey = LIVE_KEYS;

  constructor(random: KeyedRandom, load: Load) {
    this.#random = random;
    this.#load = load;
  }

  /** A transaction as invoked. */
  ask(): Micro[] {
    const seat = this.#random.int(LIVE_KEYS);
    const other = this.#random.int(LIVE_KEYS);
    return other === seat ? this.#access(seat) : [...this.#access(seat), ...this.#access(other)];
  }

  #access(seat: number): Micro[] {
    const key = this.#keys[seat]!;
    if (!this.#random.chance(WRITE_RATIO)) return [['r', key, null]];
    const value = (this.#asked.get(key) ?? 0) + 1;
    this.#asked.set(key, value);
    if (value === this.#load.writesPerKey) this.#keys[seat] = this.#nextKey++;
    const write: Micro = ['w', key, value];
    return this.#load.blind ? [write] : [['r', key, null], write];
  }

  apply(txn: readonly Micro[]): Micro[] {
    return txn.map(([f, key, value]): Micro => {
      if (f === 'r') return ['r', key, this.#values.get(key) ?? null];
      this.#values.set(key, value!);
      return [f, key, value];
    });
  }
}

function measured(load: Load): Figures {
  const random = new KeyedRandom(7, 'rw-register');
  const store = new Registers(random, load);
  return checkedTxns(() => serialTxns({ ...load, random, store }), rwRegister(load.options));
}

function row(load: Load): Row {
  const { txns, processes, writesPerKey, blind, options } = load;
  const kind = `${blind ? 'blind ' : ''}${Object.keys(options).join(', ')}`;
  const what = `${txns} txns, ${processes} processes, ${writesPerKey} writes a key ${kind}`.trim();
  return { what, figures: measureInSubprocess(import.meta.url, load) };
}

const rwRegisterBench: Bench = {
  about:
    'The check of a history of transactions over registers, in CPU and in wall time, excluding building the history ' +
    '(buildCpuMs, builtMb); the first check is cold. Peak memory is that of the whole process.',
  measure: async () => LOADS.map(row),
};

export default rwRegisterBench;

answer(import.meta.url, measured);
