/** The cost of range reads: each history is checked as it is, and with every range replaced by a get. */
import { linearizable } from '../../checkers/linearizable/index.ts';
import { KV_LOAD, type KvLoad, kvHistory } from '../../checkers/linearizable/testing/kv-history.ts';
import type { CheckResult, History } from '../../src/index.ts';
import { STEPS_MAX } from '../../src/run/analysis.ts';
import { type Bench, cpuMs, median, type Row } from './main.ts';

const SEEDS = [1, 2, 3, 4, 5];
const MIXED: KvLoad = { ...KV_LOAD, mutators: ['put', 'put', 'delete', 'cas'], hasLimits: true };

const LOADS: Readonly<Record<string, KvLoad>> = {
  puts: KV_LOAD,
  mixed: MIXED,
  appends: { ...KV_LOAD, mutators: ['put', 'append', 'append'] },
  'mixed, 5 values': { ...MIXED, values: 5 },
  'mixed, 30 clients': { ...MIXED, clients: 30 },
  'mixed, 50 clients, 100 keys, width 10': { ...MIXED, clients: 50, keys: 100, width: 10 },
  'mixed, 1000 keys, width 10': { ...MIXED, keys: 1000, width: 10 },
  'mixed, 100 keys, width 100': { ...MIXED, keys: 100, width: 100 },
};

function timedCheck(history: History): { readonly result: CheckResult; readonly ms: number } {
  const checker = linearizable({ model: 'kv', failObserves: true });
  const startMs = cpuMs();
  const result = checker.check(history, { faults: [], stepsMax: STEPS_MAX });
  return { result, ms: cpuMs() - startMs };
}

function row(what: string, load: KvLoad): Row {
  const samples = SEEDS.map((seed) => {
    const gets = timedCheck(kvHistory({ ...load, seed, withoutRanges: true }));
    const { result, ms } = timedCheck(kvHistory({ ...load, seed }));
    return { result, ms, times: ms / gets.ms };
  });
  const results = samples.map(({ result }) => result);
  const figures = {
    cpuMs: median(samples.map(({ ms }) => ms)),
    times: median(samples.map(({ times }) => times)),
    timesMax: Math.max(...samples.map(({ times }) => times)),
    invalid: results.filter(({ valid }) => valid === false).length,
    unknown: results.filter(({ valid }) => valid === 'unknown').length,
    witnessOpsMax: Math.max(...results.map(({ anomalies }) => anomalies[0]?.ops.length ?? 0)),
  };
  return { what, figures };
}

const bench: Bench = {
  about:
    '10,000 kv operations with 20 % ranges and 1 % timeouts; CPU time of the check with its witness, and its ' +
    `ratio to that of the same history with gets for ranges; medians of ${SEEDS.length} seeds.`,
  async measure() {
    // The first checks would measure the JIT compiler.
    row('warm-up', { ...MIXED, defect: 'torn' });
    return Object.entries(LOADS).flatMap(([name, load]) =>
      (['none', 'stale', 'torn'] as const).map((defect) => row(`${name}: ${defect}`, { ...load, defect })),
    );
  },
};

export default bench;
