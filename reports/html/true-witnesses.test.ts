/**
 * Every statement of a witness view follows from the history. The histories come from the checkers' fuzzers,
 * with serving nodes and faults added; `test/true-witnesses.nightly.test.ts` does the same for the planted
 * bugs.
 */
import fc from 'fast-check';
import { beforeAll, expect, it } from 'vitest';
import type { Fuzzer } from '../../checkers/testing/fuzzer.ts';
import { contextOf, faultOf } from '../../checkers/testing/history.ts';
import { type CheckerOptions, type CheckerPlugin, History } from '../../src/index.ts';
import { scaled } from '../../test/tiers.ts';
import { ORACLE_NAMES } from '../testing/picture-oracles.ts';
import { PlainOps } from '../testing/plain-ops.ts';
import { expectTrueWitness } from '../testing/true-witness.ts';
import { type Explain, loadViews } from './explained.ts';
import { witnessOf } from './views/witness.ts';

type Sample = Readonly<Record<string, never>>;

interface Source {
  readonly checker: string;
  /** Default: the name of the checker. */
  readonly fuzzer?: string;
  /** Cases in the quick tier; more where anomalies are rare. */
  readonly runs?: number;
  readonly options?: (sample: Sample) => CheckerOptions;
}

const SOURCES: readonly Source[] = [
  ...['backup', 'causal-reverse', 'counter', 'exactly-once', 'jobs', 'list-append', 'log', 'long-fork'].map(
    (checker) => ({ checker }),
  ),
  ...['predicate', 'read-atomic', 'read-committed', 'sessions', 'set', 'total-queue', 'unique-ids'].map(
    (checker) => ({ checker }),
  ),
  { checker: 'bank', options: () => ({ total: 30, accounts: ['0', '1', '2'] }) },
  { checker: 'causal' },
  { checker: 'causal', fuzzer: 'causal-cm', options: () => ({ level: 'cm' }) },
  { checker: 'crdt', options: ({ type }) => ({ type, convergenceMs: 3 }) },
  {
    checker: 'linearizable',
    fuzzer: 'verdict',
    options: ({ model }) => ({ model: Reflect.get(model!, 'name') }),
  },
  { checker: 'monotonic', options: ({ order }) => ({ order }) },
  { checker: 'mutual-exclusion', options: ({ kind }) => kind!, runs: 300 },
  { checker: 'queue', options: () => ({ order: 'fifo' }) },
  {
    checker: 'rate-bound',
    options: ({ bound }) => ({
      ...Object.fromEntries(Object.entries(bound!).filter(([name]) => name !== 'kind')),
      exact: true,
    }),
  },
  { checker: 'rw-register', options: ({ options }) => options! },
  { checker: 'set-full', options: () => ({ linearizable: true }) },
  { checker: 'siblings', options: () => ({ fresh: true }) },
  { checker: 'staleness', options: ({ boundMs }) => ({ boundMs, versions: 1 }) },
  { checker: 'watch', options: () => ({ convergenceMs: 3 }) },
];

/** More than a witness lists, and one that never heals. */
const FAULTS = [...[0, 2, 5, 9, 14, 20, 27].map((atMs) => faultOf(atMs, atMs + 2)), faultOf(35, null)];

let explain: Explain;
const usedOracles = new Set<string>();
beforeAll(async () => {
  explain = await loadViews();
});

function withNodes(history: History): History {
  return History.of(
    [...history].map((op) =>
      op.type === 'invoke' || op.index % 7 === 0 ? op : { ...op, node: `n${op.index % 3}` },
    ),
  );
}

it.each(SOURCES)(
  'the witnesses of $checker are true',
  async ({ checker, fuzzer = checker, options, runs = 60 }) => {
    const plugin: CheckerPlugin = (await import(`../../checkers/${checker}/index.ts`)).default;
    const source: Fuzzer<Sample> = (await import(`../../checkers/${checker}/testing/${fuzzer}.fuzz.ts`))
      .default;
    const types = new Set<string>();
    const property = fc.property(source.cases, (sample) => {
      const history = withNodes(source.history!(sample));
      const check = plugin.create(options?.(sample) ?? {}).check(history, contextOf());
      const ops = new PlainOps(history);
      // One of each type; the others of a history are much alike.
      for (const anomaly of new Map(check.anomalies.map((each) => [each.type, each])).values()) {
        const witness = witnessOf(anomaly, { history, faults: FAULTS, logs: [], check, explain });
        for (const name of expectTrueWitness(witness, { anomaly, ops, faults: FAULTS }))
          usedOracles.add(name);
        types.add(anomaly.type);
      }
    });
    fc.assert(property, { numRuns: scaled(runs, 1500) });
    expect(types.size).toBeGreaterThan(0);
  },
);

it('covers every kind of picture', () => {
  expect([...usedOracles].sort()).toEqual([...ORACLE_NAMES].sort());
});
