/**
 * A minimal register store for random histories, either correct or with one typical bug. Transactions overlap
 * as generated; each executes atomically, on a snapshot, or one micro-operation at a time.
 */
import fc from 'fast-check';
import type { History } from '../../../src/index.ts';
import { inTurn } from '../../lib/transactions/testing/in-turn.ts';
import { historyOf, type OpSpec } from '../../testing/history.ts';
import type { Micro } from './naive.ts';

const MODES = ['atomic', 'atomic', 'snapshot', 'dirty'] as const;
const OUTCOMES = ['ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail', 'open'] as const;
const DEFECTS = ['stale', 'null', 'garbage', 'late', 'any'] as const;

interface DraftMicro {
  readonly key: number;
  readonly isWrite: boolean;
  /** When it executes in a non-atomic transaction, as a fraction of the transaction's duration. */
  readonly atRatio: number;
  readonly defect: (typeof DEFECTS)[number] | undefined;
}

interface Draft {
  readonly process: number;
  readonly startsAt: number;
  readonly lasts: number;
  readonly atRatio: number;
  readonly micros: readonly DraftMicro[];
  readonly outcome: (typeof OUTCOMES)[number];
  /** Whether it takes effect if it does not succeed. */
  readonly happens: boolean;
}

export interface StoreCase {
  readonly mode: (typeof MODES)[number];
  /** Failed transactions have no effect, and reads return what they saw. */
  readonly correct: boolean;
  /** Some values are written twice. */
  readonly repeats: boolean;
  /** Mini-transactions: a key is read before it is written. */
  readonly mini: boolean;
  readonly drafts: readonly Draft[];
}

const ratio = fc.double({ min: 0, max: 1, noNaN: true });

const micro: fc.Arbitrary<DraftMicro> = fc.record({
  key: fc.nat(1),
  isWrite: fc.boolean(),
  atRatio: ratio,
  defect: fc.oneof(
    { weight: 12, arbitrary: fc.constant(undefined) },
    { weight: 1, arbitrary: fc.constantFrom(...DEFECTS) },
  ),
});

export const storeCases: fc.Arbitrary<StoreCase> = fc.record({
  mode: fc.constantFrom(...MODES),
  correct: fc.boolean(),
  repeats: fc.nat(9).map((n) => n === 0),
  mini: fc.boolean(),
  drafts: fc.array(
    fc.record<Draft>({
      process: fc.nat(3),
      startsAt: fc.nat(40),
      lasts: fc.integer({ min: 1, max: 14 }),
      atRatio: ratio,
      micros: fc.array(micro, { minLength: 1, maxLength: 3 }),
      outcome: fc.constantFrom(...OUTCOMES),
      happens: fc.boolean(),
    }),
    { minLength: 1, maxLength: 7 },
  ),
});

export function historyOfStore(sample: StoreCase): History {
  const store = new Store(sample);
  const txns = inTurn(sample.drafts).map((draft) => new Running(asMini(draft, sample), store));
  const acts = txns.flatMap((txn) => txn.acts(sample.mode)).sort((a, b) => a.at - b.at);
  for (const { act } of acts) act();
  return historyOf(txns.map((txn) => txn.toSpec()));
}

function asMini(draft: Draft, { mini }: StoreCase): Draft {
  return mini ? { ...draft, micros: draft.micros.flatMap(withRead) } : draft;
}

function withRead(each: DraftMicro): DraftMicro[] {
  return each.isWrite ? [{ ...each, isWrite: false }, each] : [each];
}

type Values = (number | null)[];

class Store {
  readonly correct: boolean;
  readonly #repeats: boolean;
  readonly values: Values = [null, null];
  /** Every value that each key has held. */
  readonly past: Values[] = [[null], [null]];
  readonly #last = [0, 0];

  constructor({ correct, repeats }: StoreCase) {
    this.correct = correct;
    this.#repeats = repeats;
  }

  /** A value for the key, usually one that has not been written yet. */
  value(key: number): number {
    const isAgain = this.#repeats && this.#last[key]! % 3 === 2;
    this.#last[key]! += 1;
    return isAgain ? this.#last[key]! - 1 : this.#last[key]!;
  }

  lied(defect: (typeof DEFECTS)[number], key: number): number | null {
    const past = this.past[key]!;
    const last = past.at(-1) ?? 0;
    const defects = {
      stale: past.at(-2) ?? null,
      null: null,
      garbage: 99,
      late: last + 1,
      any: past[1] ?? null,
    };
    return defects[defect];
  }
}

interface Act {
  readonly at: number;
  readonly act: () => void;
}

class Running {
  readonly #draft: Draft;
  readonly #store: Store;
  readonly #values: readonly number[];
  readonly #output: Micro[] = [];

  constructor(draft: Draft, store: Store) {
    this.#draft = draft;
    this.#store = store;
    this.#values = draft.micros.map(({ key, isWrite }) => (isWrite ? store.value(key) : 0));
  }

  get #happens(): boolean {
    const { outcome, happens } = this.#draft;
    return outcome === 'ok' || (happens && !(outcome === 'fail' && this.#store.correct));
  }

  acts(mode: StoreCase['mode']): Act[] {
    const { startsAt, lasts, atRatio, micros, outcome } = this.#draft;
    const longer = outcome === 'info' || outcome === 'open' ? 2 : 1;
    const at = startsAt + 0.1 + atRatio * 0.8 * lasts * longer;
    if (mode === 'atomic') return [{ at, act: () => this.#atOnce(this.#store.values) }];
    if (mode === 'dirty') {
      const times = micros.map((each) => startsAt + 0.1 + each.atRatio * 0.8 * lasts).sort((a, b) => a - b);
      return micros.map((_, i) => ({ at: times[i]!, act: () => this.#one(i, this.#store.values) }));
    }
    let snapshot: Values = [];
    const take = () => {
      snapshot = [...this.#store.values];
    };
    return [
      { at: startsAt + 0.1, act: take },
      { at, act: () => this.#commit(snapshot) },
    ];
  }

  #atOnce(values: Values): void {
    for (let i = 0; i < this.#draft.micros.length; i++) this.#one(i, values);
  }

  #commit(snapshot: Values): void {
    this.#atOnce(snapshot);
    if (!this.#happens) return;
    this.#draft.micros.forEach(({ key, isWrite }, i) => {
      if (isWrite) this.#store.values[key] = this.#values[i]!;
    });
  }

  #one(i: number, values: Values): void {
    const { key, isWrite, defect } = this.#draft.micros[i]!;
    if (!isWrite) {
      const isTrue = defect === undefined || this.#store.correct;
      this.#output.push(['r', key, isTrue ? values[key]! : this.#store.lied(defect, key)]);
      return;
    }
    if (this.#happens) {
      values[key] = this.#values[i]!;
      this.#store.past[key]!.push(this.#values[i]!);
    }
    this.#output.push(['w', key, this.#values[i]!]);
  }

  toSpec(): OpSpec {
    const { process, startsAt, lasts, outcome, micros } = this.#draft;
    const requested = micros.map(({ key, isWrite }, i) =>
      isWrite ? ['w', key, this.#values[i]!] : ['r', key, null],
    );
    const output = outcome === 'ok' ? this.#output : requested;
    const ends = outcome === 'open' ? {} : { toMs: startsAt + lasts, outcome };
    return { process, f: 'txn', value: requested, output, fromMs: startsAt, ...ends };
  }
}
