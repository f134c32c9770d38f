/**
 * Runs a workload, load and final reads, against an in-memory object. Some operations are rejected, some
 * responses are lost after the operation took effect, and every operation takes effect at its invocation.
 */

import {
  type CheckResult,
  type Completion,
  clients,
  type History,
  type Invocation,
  type Key,
  KeyedRandom,
  limit,
  mergeVerdicts,
  play,
  stagger,
  type Verdict,
  type Workload,
  type WorkloadOptions,
} from '../../src/index.ts';
import { scaled } from '../../test/tiers.ts';
import { type FinalOf, playPhases } from './play-phases.ts';

export const OPTIONS: WorkloadOptions = {
  concurrency: 10,
  nodeCount: 5,
  opsPerKey: 100,
  keyCount: 0,
  recoveryS: 1,
};

/** The system's response to an operation of a client process. */
export type Responder = (op: Invocation, process: number, timeNs: number) => Completion;

/** The default time between operations of the load. */
const GAP_NS = 400_000;

const OPS = 2000;
const LOST_RATIO = 0.03;
const REJECTED_RATIO = 0.03;
const LATENCY_NS = 1_000_000;

interface RunOptions extends WorkloadOptions {
  readonly gapNs?: number;
  /** The number of operations of the load. */
  readonly opCount?: number;
  /** Whether the final generator gets the history, and so reads the keys that the load has introduced. */
  readonly passesHistory?: boolean;
}

/** The options for workloads whose histories are costly to generate or to check. */
export const SHORT_RUN: RunOptions = { ...OPTIONS, opCount: scaled(700, OPS) };

export function runAgainst(
  workload: Workload,
  respond: Responder,
  { gapNs = GAP_NS, opCount = OPS, passesHistory = false, ...options }: RunOptions = OPTIONS,
): History {
  const load = stagger(gapNs, limit(opCount, workload.generator(options)));
  const finalOf: FinalOf = (history) =>
    workload.finalGenerator?.(options, passesHistory ? history : undefined) ?? null;
  const random = new KeyedRandom(11, 'endings');
  let ops = 0;
  return playPhases(load, finalOf, {
    concurrency: options.concurrency,
    nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
    seed: 5,
    end(op, { process, timeNs }) {
      const draw = random.at(timeNs + ops++);
      // After the load every operation gets a response, as after the last heal.
      const isLoad = ops <= opCount;
      const latencyNs = LATENCY_NS + draw.int(LATENCY_NS);
      if (isLoad && draw.chance(REJECTED_RATIO)) return { type: 'fail', error: 'unavailable', latencyNs };
      const completion = respond(op, process, timeNs);
      if (isLoad && draw.chance(LOST_RATIO)) return { type: 'info', error: 'timeout', latencyNs };
      return { latencyNs, ...completion };
    },
  });
}

/** The keys of the final reads, by thread. */
export function finalReadKeys(workload: Workload, options = OPTIONS): Map<number, Key[]> {
  const history = play(clients(workload.finalGenerator!(options)), { concurrency: options.concurrency });
  const keys = new Map<number, Key[]>();
  for (const { type, f, process, key } of history) {
    if (type !== 'invoke' || f !== 'read') continue;
    keys.set(process as number, [...(keys.get(process as number) ?? []), key!]);
  }
  return keys;
}

/** The overall verdict of the workload's checkers, and their results by name. */
export function checkHistory(workload: Workload, history: History, options = OPTIONS) {
  const results = workload
    .checkers(options)
    .map((checker): [string, CheckResult] => [
      checker.name,
      checker.check(history, { faults: [], stepsMax: 1_000_000 }),
    ]);
  const valid: Verdict = mergeVerdicts(results.map(([, result]) => result.valid));
  return { valid, results: Object.fromEntries(results) as Readonly<Record<string, CheckResult>> };
}
