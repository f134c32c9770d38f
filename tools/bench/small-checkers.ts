/**
 * Scaling of the small checkers on valid histories of 10 K, 100 K and 1 M operations. Most come from the
 * workloads, run against correct in-memory objects; some operations fail or are indeterminate. Each checker
 * runs in a separate process, after a warm-up. The last row reads a set of 100 K elements 1000 times.
 */
import { bank } from '../../checkers/bank/index.ts';
import { causalReverse } from '../../checkers/causal-reverse/index.ts';
import { counter } from '../../checkers/counter/index.ts';
import { longFork } from '../../checkers/long-fork/index.ts';
import { monotonic } from '../../checkers/monotonic/index.ts';
import { mutualExclusion } from '../../checkers/mutual-exclusion/index.ts';
import { set } from '../../checkers/set/index.ts';
import { setFull } from '../../checkers/set-full/index.ts';
import { uniqueIds } from '../../checkers/unique-ids/index.ts';
import {
  type Asked,
  type Context,
  type Generator,
  History,
  type Invocation,
  nextOp,
} from '../../src/index.ts';
import bankWorkload from '../../workloads/bank.ts';
import counterWorkload from '../../workloads/counter.ts';
import lockWorkload from '../../workloads/lock.ts';
import longForkWorkload from '../../workloads/long-fork.ts';
import monotonicWorkload from '../../workloads/monotonic.ts';
import uniqueIdsWorkload from '../../workloads/unique-ids.ts';
import type { Bench } from './main.ts';
import { accounts, ids, lists, locks, numbers, registers } from './shared/correct-objects.ts';
import { CONCURRENCY, checkCpuMs, GROWTH_ABOUT, growth, type Load } from './shared/growth.ts';
import { answer, type Figures, measureInSubprocess } from './shared/subprocess.ts';

const LARGE_SET = 'set-full, 100 K elements read 1000 times';
const LARGE_SET_SIZE = 100_000;
const LARGE_SET_READS = 1000;
/** Intermediate reads of a set. */
const SET_READS = 20;
/** Writes and reads of a key of `causal-reverse`. */
const OPS_PER_KEY = 20;
/** As many locks as threads, so that most acquires are granted. */
const OPTIONS = { concurrency: CONCURRENCY, nodeCount: 5, opsPerKey: 100, keyCount: 0 };
const LOCK_OPTIONS = { ...OPTIONS, keyCount: 10 };

/** Operations that depend only on their number. */
class Numbered implements Generator {
  readonly #operation: (number: number) => Invocation;
  readonly #next: number;

  constructor(operation: (number: number) => Invocation, next = 0) {
    this.#operation = operation;
    this.#next = next;
  }

  op(context: Context): Asked {
    const answer = nextOp(this.#operation(this.#next), context);
    return Array.isArray(answer) ? [answer[0], new Numbered(this.#operation, this.#next + 1)] : answer;
  }

  update(): Generator {
    return this;
  }
}

const READ: Invocation = { f: 'read', value: null };
const add = (value: number): Invocation => ({ f: 'add', value });

const LOADS: Readonly<Record<string, (ops: number) => Load>> = {
  set: () => ({ checker: set(), generator: new Numbered(add), final: READ, answer: lists('add') }),
  'set-full': (ops) => {
    const every = Math.ceil(ops / SET_READS);
    const operation = (number: number) => (number % every === every - 1 ? READ : add(number));
    const generator = new Numbered(operation);
    return { checker: setFull({ linearizable: true }), generator, final: READ, answer: lists('add') };
  },
  counter: () => ({
    checker: counter(),
    generator: counterWorkload.generator(OPTIONS),
    answer: numbers('add'),
  }),
  'unique-ids': () => ({
    checker: uniqueIds(),
    generator: uniqueIdsWorkload.generator(OPTIONS),
    answer: ids(),
  }),
  bank: () => ({
    checker: bank({ total: 80 }),
    generator: bankWorkload.generator(OPTIONS),
    answer: accounts(),
  }),
  'long-fork': () => ({
    checker: longFork(),
    generator: longForkWorkload.generator(OPTIONS),
    answer: registers(),
  }),
  monotonic: () => ({
    checker: monotonic(),
    generator: monotonicWorkload.generator(OPTIONS),
    answer: numbers('inc'),
  }),
  'causal-reverse': () => {
    const operation = (number: number): Invocation => {
      const key = Math.floor(number / OPS_PER_KEY);
      return number % 2 === 0 ? { f: 'write', key, value: number } : { ...READ, key };
    };
    return { checker: causalReverse(), generator: new Numbered(operation), answer: lists('write') };
  },
  'mutual-exclusion': () => ({
    checker: mutualExclusion({ leaseMs: 1000 }),
    generator: lockWorkload.generator(LOCK_OPTIONS),
    answer: locks(),
  }),
};

/** All reads share one list, so that only the check costs memory. */
function largeSet(): History {
  const elements = Array.from({ length: LARGE_SET_SIZE }, (_, element) => element);
  const history = new History();
  const append = (f: string, value: unknown, gave: unknown) => {
    const common = { process: 0, f, timeNs: history.length };
    history.append({ ...common, type: 'invoke', value });
    history.append({ ...common, type: 'ok', value: gave });
  };
  for (const element of elements) append('add', element, element);
  for (let read = 0; read < LARGE_SET_READS; read++) append('read', null, elements);
  return history;
}

function measured(name: string): Figures {
  if (name === LARGE_SET) return { cpuMs: checkCpuMs(setFull({ linearizable: true }), largeSet()) };
  return growth(LOADS[name]!);
}

const smallCheckers: Bench = {
  about: GROWTH_ABOUT,
  async measure() {
    return [...Object.keys(LOADS), LARGE_SET].map((name) => {
      return {
        what: name,
        figures: measureInSubprocess(import.meta.url, name, ['--max-old-space-size=4096']),
      };
    });
  },
};

export default smallCheckers;

answer(import.meta.url, measured);
