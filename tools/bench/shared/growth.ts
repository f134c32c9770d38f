/**
 * The scaling of a checker on valid histories of 10 K, 100 K and 1 M operations. A workload generates them
 * against a correct in-memory object; some operations fail or are indeterminate.
 */
import {
  type Checker,
  type Completion,
  type Ending,
  type GeneratorLike,
  type History,
  type Invocation,
  KeyedRandom,
  limit,
  stagger,
} from '../../../src/index.ts';
import { type FinalOf, playPhases } from '../../../workloads/testing/play-phases.ts';
import { cpuMs, median } from '../main.ts';
import type { Figures } from './subprocess.ts';

export interface Load {
  readonly checker: Checker;
  readonly generator: GeneratorLike;
  readonly final?: GeneratorLike;
  /** In place of `final`, for final reads that depend on the history. */
  readonly finalOf?: FinalOf;
  /** Creates a fresh object. `process` identifies the client. */
  readonly answer: (op: Invocation, timeNs: number, process: number) => Completion;
}

const SIZES = [10_000, 100_000, 1_000_000] as const;
export const REPEATS = 5;
export const CONCURRENCY = 10;
const FAIL_RATIO = 0.01;
const INFO_RATIO = 0.005;
const LATENCY_NS = 1_000_000;
const GAP_NS = 10_000_000;

function historyOf({ generator, final = null, finalOf = () => final, answer }: Load, ops: number): History {
  const random = new KeyedRandom(3, 'endings');
  let asked = 0;
  const end = (op: Invocation, { timeNs, process }: { timeNs: number; process: number }): Ending => {
    const draw = random.at(asked++);
    const roll = asked > ops ? 1 : draw.unit();
    const latencyNs = LATENCY_NS + draw.int(LATENCY_NS);
    if (roll < FAIL_RATIO) return { type: 'fail', error: 'unavailable', latencyNs };
    const completion = answer(op, timeNs, process);
    const isLost = roll < FAIL_RATIO + INFO_RATIO;
    return isLost ? { type: 'info', error: 'timeout', latencyNs } : { ...completion, latencyNs };
  };
  const load = stagger(GAP_NS, limit(ops, generator));
  return playPhases(load, finalOf, { concurrency: CONCURRENCY, nodes: ['n1', 'n2'], seed: 5, end });
}

/** Median of the CPU times of several checks. */
export function checkCpuMs(checker: Checker, history: History): number {
  const samples = Array.from({ length: REPEATS }, () => {
    const startedMs = cpuMs();
    const { valid, summary } = checker.check(history, { faults: [], stepsMax: 1_000_000 });
    if (valid !== true) throw new Error(`${checker.name} says ${valid} of a valid history: ${summary}`);
    return cpuMs() - startedMs;
  });
  return median(samples);
}

/** `loadOf` returns a fresh load for the given number of operations. */
export function growth(loadOf: (ops: number) => Load): Figures {
  const cpuMsOf = (ops: number) => {
    const load = loadOf(ops);
    return checkCpuMs(load.checker, historyOf(load, ops));
  };
  cpuMsOf(SIZES[1]);
  const [smallCpuMs, mediumCpuMs, largeCpuMs] = SIZES.map(cpuMsOf) as [number, number, number];
  return {
    cpuMsOf10K: smallCpuMs,
    cpuMsOf100K: mediumCpuMs,
    cpuMsOf1M: largeCpuMs,
    ratio10KTo100K: mediumCpuMs / smallCpuMs,
    ratio100KTo1M: largeCpuMs / mediumCpuMs,
  };
}

export const GROWTH_ABOUT =
  `CPU time of a check, median of ${REPEATS}, garbage collection included, and how it grows; ` +
  'ten times the operations should take about ten times as long.';
