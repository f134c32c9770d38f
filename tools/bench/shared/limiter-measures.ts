/** Measures of a rate limiter other than throughput: client-side decisions, accuracy, and rebalancing. */
import { createHistogram } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { NodeId } from '../../../src/index.ts';
import { Budgets } from '../../../targets/limiter/budget/budgets.ts';
import { LimiterClient } from '../../../targets/limiter/client/limiter-client.ts';
import type { LocalLimiter } from '../../../targets/limiter/client/local-limiter.ts';
import type { BucketLimit } from '../../../targets/limiter/limits.ts';
import type { Message } from '../../../targets/limiter/messages.ts';
import type { Nodes } from './nodes.ts';

const LOCAL_KEYS = 100;
const LOCAL_LIMIT: BucketLimit = { kind: 'bucket', ratePerS: 1e9, burst: 1e9 };
/** Decisions between two checks of the clock and the network. */
const CHUNK = 100;
const CHUNKS_PER_TURN = 20;
const LOCAL_SECONDS = 5;

const LIMIT: BucketLimit = { kind: 'bucket', ratePerS: 5000, burst: 500 };
const ASKED_PER_MS = 20;
/** Long, because the tokens that nodes hold at the start and the end count as error. */
const ACCURACY_SECONDS = 60;
const REBALANCE_SECONDS = 3;
const SETTLED_MS = 3000;
const MOVED_RATIO = 0.9;

type Figures = Readonly<Record<string, number>>;

function wait(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Sequential decisions for hot keys. Latencies are averages over a hundred. */
export async function localPace(local: LocalLimiter, cpuMs: () => number): Promise<Figures> {
  const wanted = Array.from({ length: LOCAL_KEYS }, (_, i) => ({
    cost: 1,
    claims: [{ key: `local-${i}`, limit: LOCAL_LIMIT }],
  }));
  let done = 0;
  const count = () => {
    done++;
  };
  /** Nanoseconds per decision. */
  const latencies = createHistogram();
  const run = async (seconds: number) => {
    const endMs = performance.now() + seconds * 1000;
    while (performance.now() < endMs) {
      for (let chunk = 0; chunk < CHUNKS_PER_TURN; chunk++) {
        const startMs = performance.now();
        for (let i = 0; i < CHUNK; i++) local.take(wanted[i % LOCAL_KEYS]!, count);
        latencies.record(Math.max(1, Math.round(((performance.now() - startMs) * 1e6) / CHUNK)));
      }
      await new Promise((resolve) => setImmediate(resolve));
    }
  };
  await run(LOCAL_SECONDS);
  latencies.reset();
  done = 0;
  const [startMs, startCpuMs] = [performance.now(), cpuMs()];
  await run(LOCAL_SECONDS);
  return {
    opsPerS: (done * 1000) / (performance.now() - startMs),
    p50Ms: latencies.percentile(50) / 1e6,
    p99Ms: latencies.percentile(99) / 1e6,
    maxMs: latencies.max / 1e6,
    opsPerCpuS: (done * 1000) / (cpuMs() - startCpuMs),
  };
}

/** Requests permits for a key from all these nodes continuously, and counts the grants. */
class Asking {
  granted = 0;
  readonly #clients: readonly LimiterClient[];
  readonly #key: string;
  #isOn = true;

  constructor(nodes: Nodes<Message>, ids: readonly NodeId[], key: string) {
    this.#clients = ids.map((id) => nodes.client((env) => new LimiterClient(env, id)));
    this.#key = key;
    void this.#run();
  }

  async #run(): Promise<void> {
    const startMs = performance.now();
    const wanted = { cost: 1, claims: [{ key: this.#key, limit: LIMIT }] };
    let asked = 0;
    while (this.#isOn) {
      for (; asked < ASKED_PER_MS * (performance.now() - startMs); asked++)
        this.#clients[asked % this.#clients.length]!.take(wanted, ({ outcome }) => {
          if (outcome === 'granted') this.granted++;
        });
      await wait(1);
    }
  }

  stop(): void {
    this.#isOn = false;
  }
}

/** Demand exceeds the limit at all nodes, so an ideal limiter grants exactly the refill rate. */
export async function accuracy(nodes: Nodes<Message>): Promise<Figures> {
  const asking = new Asking(nodes, nodes.ids, 'accuracy');
  await wait(SETTLED_MS);
  const [before, startMs] = [asking.granted, performance.now()];
  await wait(ACCURACY_SECONDS * 1000);
  const grantedPerS = ((asking.granted - before) * 1000) / (performance.now() - startMs);
  asking.stop();
  return { grantedPerS, idealPerS: LIMIT.ratePerS, accuracy: 1 - Math.abs(1 - grantedPerS / LIMIT.ratePerS) };
}

/** The time until the budget follows the demand from one node to another. */
export async function rebalance(nodes: Nodes<Message>): Promise<Figures> {
  const first = new Asking(nodes, [nodes.ids[0]!], 'moving');
  await wait(SETTLED_MS);
  first.stop();
  const next = new Asking(nodes, [nodes.ids[1]!], 'moving');
  const startMs = performance.now();
  const stepMs = 50;
  let rebalancedMs = Number.NaN;
  for (let last = 0; performance.now() - startMs < REBALANCE_SECONDS * 1000; last = next.granted) {
    const fromMs = performance.now();
    await wait(stepMs);
    const perS = ((next.granted - last) * 1000) / (performance.now() - fromMs);
    if (Number.isNaN(rebalancedMs) && perS >= MOVED_RATIO * LIMIT.ratePerS)
      rebalancedMs = performance.now() - startMs;
  }
  next.stop();
  return { rebalancedMs };
}

/** The coordinator's memory for many active buckets, each with its own limit. */
export function memoryOf(keys: number): Figures {
  setFlagsFromString('--expose-gc');
  const heapBytes = () => {
    runInNewContext('gc()');
    return process.memoryUsage().heapUsed;
  };
  const before = heapBytes();
  const budgets = new Budgets({ emptyAtMs: 0, driftRatio: 0.0005, windowBuckets: 0 });
  for (let i = 0; i < keys; i++) budgets.of(`user-${i}`, { ...LIMIT }, 1000).take(1, 1000);
  return { bytesPerKey: (heapBytes() - before) / budgets.size };
}
