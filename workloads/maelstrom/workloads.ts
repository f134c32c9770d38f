/**
 * Maelstrom's workloads, under its names. They belong to the target `maelstrom:PROGRAM`, whose clients are in
 * `src/runtimes/maelstrom/clients.ts`.
 */
import { convergence } from '../../checkers/convergence.ts';
import { echo } from '../../checkers/echo.ts';
import { linearizable } from '../../checkers/linearizable/index.ts';
import { listAppend } from '../../checkers/list-append/index.ts';
import { log } from '../../checkers/log/index.ts';
import { rwRegister } from '../../checkers/rw-register/index.ts';
import { setFull } from '../../checkers/set-full/index.ts';
import { thresholds } from '../../checkers/thresholds.ts';
import { unhandledExceptions } from '../../checkers/unhandled-exceptions.ts';
import { uniqueIds } from '../../checkers/unique-ids/index.ts';
import {
  type Checker,
  defineWorkload,
  fewerSteps,
  type Invocation,
  mix,
  numbersAt,
  renumbered,
  smallerAmounts,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../../src/index.ts';
import register from '../register.ts';
import { finalReads, hasQuietPeriod } from './final-phase.ts';
import { drainLogs, logOperations } from './kafka.ts';
import { withBlindCas } from './lin-kv.ts';
import { counting } from './numbered.ts';
import { strictStats } from './strict-stats.ts';
import { transactions } from './transactions.ts';

const READ = (): Invocation => ({ f: 'read', value: null });

/** Only total silence is a failure of liveness, unless the user asks for `availability`. */
function commonCheckers({ settings = {}, timeLimitS }: WorkloadOptions, hasFinalPhase: boolean): Checker[] {
  const limit = (name: string) => Number(settings[name]) || undefined;
  const limits = {
    availability: limit('availability'),
    medianLatencyMs: limit('max-median-latency'),
    maxLatencyMs: limit('max-latency'),
  };
  const hasLimits = Object.values(limits).some((each) => each !== undefined);
  const period = hasFinalPhase ? {} : { timeLimitS };
  const stats = strictStats({ isLossy: Number(settings.loss) > 0 });
  return [...(hasLimits ? [thresholds({ ...limits, ...period })] : []), stats, unhandledExceptions()];
}

function workload(definition: Parameters<typeof defineWorkload>[0]): Workload {
  const hasFinalPhase = definition.finalGenerator !== undefined;
  return defineWorkload({
    ...definition,
    ...(hasFinalPhase && { recoversWithoutLoad: true }),
    checkers: (options) => [...definition.checkers(options), ...commonCheckers(options, hasFinalPhase)],
  });
}

function set(name: string, add: string, summary: string): Workload {
  return workload({
    name,
    summary,
    operations: [
      { f: add, access: 'write' },
      { f: 'read', access: 'read' },
    ],
    generator: () => mix([counting((value) => ({ f: add, value })), READ]),
    finalGenerator: finalReads,
    isFair: hasQuietPeriod,
    simplifiers: [renumbered(valuesOf(add))],
    checkers: () => [convergence(), setFull()],
  });
}

/** With deltas up to this size, a few indeterminate adds rarely sum to the delta of a lost one. */
const DELTA_MAX = 9999;
/** Later adds have Maelstrom's deltas, so that sums fit into 32 bits. */
const LARGE_DELTAS_MAX = 100_000;
const SMALL_DELTA_MAX = 4;

function counter(name: string, signs: readonly number[]): Workload {
  const adds = (largeCount: number) =>
    counting((number, { random }) => ({
      f: 'add',
      value: random.pick(signs) * (1 + random.int(number < largeCount ? DELTA_MAX : SMALL_DELTA_MAX)),
    }));
  return workload({
    name,
    summary: 'every replica of a counter converges to the sum of the adds',
    operations: [
      { f: 'add', access: 'write' },
      { f: 'read', access: 'read' },
    ],
    generator: ({ smallCounters }) => mix([adds(smallCounters ? 0 : LARGE_DELTAS_MAX), READ]),
    finalGenerator: finalReads,
    isFair: hasQuietPeriod,
    simplifiers: [smallerAmounts(valuesOf('add'))],
    checkers: () => [convergence()],
  });
}

function transactional(name: string, write: 'append' | 'w'): Workload {
  return workload({
    name,
    summary: 'transactions satisfy the requested consistency models',
    transactional: true,
    usesKeyPool: true,
    operations: [{ f: 'txn', access: 'write' }],
    generator: (options) => transactions(write, options),
    simplifiers: [fewerSteps('txn'), renumbered(numbersAt(1), 0), renumbered(numbersAt(2))],
    checkers: ({ consistencyModels }) => [
      (write === 'append' ? listAppend : rwRegister)(
        consistencyModels === undefined ? {} : { consistencyModels },
      ),
    ],
  });
}

const workloads: readonly Workload[] = [
  workload({
    name: 'echo',
    summary: 'a node returns what it is sent',
    operations: [{ f: 'echo', access: 'other' }],
    generator: () => counting((number) => ({ f: 'echo', value: `Please echo ${number}` })),
    checkers: () => [echo()],
  }),
  workload({
    name: 'unique-ids',
    summary: 'every generated id is unique',
    operations: [{ f: 'generate', access: 'write' }],
    generator: () => () => ({ f: 'generate', value: null }),
    checkers: () => [uniqueIds()],
  }),
  set('broadcast', 'broadcast', 'every message reaches every node'),
  set('g-set', 'add', 'every replica of a grow-only set converges to all added elements'),
  counter('g-counter', [1]),
  counter('pn-counter', [1, -1]),
  workload({
    ...register,
    name: 'lin-kv',
    generator: (options) => withBlindCas(register.generator(options)),
    checkers: () => [linearizable({ model: 'cas-register' })],
  }),
  workload({
    name: 'kafka',
    summary: 'logs retain every acknowledged message, once and in order',
    usesKeyPool: true,
    operations: [
      { f: 'assign', access: 'other' },
      { f: 'send', access: 'write' },
      { f: 'poll', access: 'read' },
    ],
    generator: logOperations,
    finalGenerator: drainLogs,
    isFair: hasQuietPeriod,
    checkers: () => [log()],
  }),
  transactional('txn-list-append', 'append'),
  transactional('txn-rw-register', 'w'),
];

export default workloads;
