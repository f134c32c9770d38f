/** CPU and memory limits of containers. The proof is in the counters of their cgroups. */
import type { Capability, Effect, MemoryLimit, ResourceFaults } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import { REAL_CLOCK, sleep } from '../server/timeout.ts';

export const LIMIT_CAPABILITIES: readonly Capability[] = ['resource.cpu', 'resource.memory'];
export const CPU_PERIOD_US = 100_000;
/** How long the exit of a node may follow an OOM kill of one of its processes. */
const OOM_EXIT_MS_MAX = 1000;
/** The same if the node is known to be ending, so that only the report of its exit is outstanding. */
const EXIT_REPORT_MS_MAX = 30_000;
const EXIT_POLL_MS = 10;

export interface OomVictim {
  isExitReported(): boolean;
  /** Whether the kernel or the engine shows that it is ending. The kill may have hit only a child. */
  isEnding(): boolean | Promise<boolean>;
}

/** An exit that is reported after the heal would count as a crash, so the heal waits for the report. */
export async function untilOomExitIsReported(node: OomVictim): Promise<void> {
  const startMs = performance.now();
  while (!node.isExitReported()) {
    const waitedMs = performance.now() - startMs;
    if (waitedMs >= EXIT_REPORT_MS_MAX || (waitedMs >= OOM_EXIT_MS_MAX && !(await node.isEnding()))) return;
    await sleep(EXIT_POLL_MS, REAL_CLOCK);
  }
}

/** Since the limit was set. */
export interface Throttling {
  readonly periods: number;
  readonly ms: number;
}

export interface MemoryEvents {
  /** How often the kernel had to reclaim memory. */
  readonly limitHits: number;
  readonly oomKills: number;
}

/** The limits of one node. A limit replaces the previous one. */
export interface LimitCalls {
  throttle(cpus: number): null;
  unthrottle(): Throttling;
  /** Returns the limit in force, or null if it has set none. */
  limitMemory(limit: MemoryLimit): number | null;
  /** An exit that the limit has caused is reported before this returns. */
  unlimitMemory(): MemoryEvents;
}

export interface Limiter {
  throttle(cpus: number): Promise<unknown>;
  unthrottle(): Promise<Throttling>;
  limitMemory(limit: MemoryLimit): Promise<number | null>;
  unlimitMemory(): Promise<MemoryEvents>;
}

export function limitBytesOf(limit: MemoryLimit, usageBytes: number): number {
  return Math.ceil('limitBytes' in limit ? limit.limitBytes : limit.usageRatio * usageBytes);
}

export class ContainerResourceFaults implements ResourceFaults {
  readonly #limiterOf: (node: NodeId) => Limiter;

  constructor(limiterOf: (node: NodeId) => Limiter) {
    this.#limiterOf = limiterOf;
  }

  async throttle(nodes: readonly NodeId[], cpus: number): Promise<Effect> {
    await this.#each(nodes, (limiter) => limiter.throttle(cpus));
    return { count: 0, evidence: {} };
  }

  async unthrottle(nodes: readonly NodeId[]): Promise<Effect> {
    const all = await this.#each(nodes, (limiter) => limiter.unthrottle());
    const throttledPeriods = sum(all.map(({ periods }) => periods));
    const throttledMs = Math.round(sum(all.map(({ ms }) => ms)));
    return { count: throttledPeriods, evidence: { throttledPeriods, throttledMs } };
  }

  async limitMemory(nodes: readonly NodeId[], limit: MemoryLimit): Promise<Effect> {
    const all = await this.#each(nodes, (limiter) => limiter.limitMemory(limit));
    const limits = all.flatMap((bytes, i) => (bytes === null ? [] : [[nodes[i], bytes]]));
    return { count: 0, evidence: { limitsBytes: Object.fromEntries(limits) } };
  }

  async unlimitMemory(nodes: readonly NodeId[]): Promise<Effect> {
    const all = await this.#each(nodes, (limiter) => limiter.unlimitMemory());
    const limitHits = sum(all.map((each) => each.limitHits));
    const oomKills = sum(all.map((each) => each.oomKills));
    return { count: limitHits + oomKills, evidence: { limitHits, oomKills } };
  }

  #each<T>(nodes: readonly NodeId[], act: (limiter: Limiter) => Promise<T>): Promise<T[]> {
    return Promise.all(nodes.map((node) => act(this.#limiterOf(node))));
  }
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}
