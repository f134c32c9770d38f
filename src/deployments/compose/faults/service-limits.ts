/** The CPU and memory limits of a service's container, which the engine changes while it runs. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { HostConfig } from 'dockerode';
import type { Capability, MemoryLimit } from '../../../core/cluster.ts';
import { BadInputError, FaultlineError } from '../../../core/errors.ts';
import { reasonOf } from '../../docker/engine.ts';
import {
  CPU_PERIOD_US,
  type Limiter,
  limitBytesOf,
  type MemoryEvents,
  type Throttling,
  untilOomExitIsReported,
} from '../../linux/resource-faults.ts';
import type { QuietPeriods } from '../../project/quiet-periods.ts';
import type { ServiceNode } from '../service-node.ts';

const MIB = 1024 ** 2;
/** The smallest limit that Docker accepts. */
const LIMIT_BYTES_MIN = 6 * MIB;
/** Without room for swap, cgroup v1 counts the hits of the limit where the engine does not report them. */
const SWAP_BYTES = MIB;
/** An update to -1 would leave the previous limit in force. */
const ANY_SWAP_BYTES = 2 ** 50;
/** In runc's error for a limit that is too low. */
const USAGE = /current usage: (\d+)/;
const ATTEMPTS = 8;
const POLL_MS = 50;

/** From the engine's `info`. */
export interface EngineLimits {
  readonly MemTotal: number;
  readonly CpuCfsQuota?: boolean;
  readonly MemoryLimit?: boolean;
}

/** Those of the container's cgroup, which is new after each start. */
interface Counters {
  readonly startedAt: string;
  readonly periods: number;
  readonly ms: number;
  readonly limitHits: number;
  readonly usageBytes: number;
}

export function checkLimits(needs: readonly Capability[], { CpuCfsQuota, MemoryLimit }: EngineLimits): void {
  for (const [name, isEnforced] of [
    ['cpu', CpuCfsQuota],
    ['memory', MemoryLimit],
  ] as const) {
    if (isEnforced === true || !needs.includes(`resource.${name}`)) continue;
    const message = `the nemesis "${name}" needs the cgroup controller ${name}, which the engine cannot use`;
    throw new BadInputError('no-capability', `${message}; see the warnings of "docker info"`);
  }
}

export class ServiceLimits implements Limiter {
  readonly #node: ServiceNode;
  readonly #own: HostConfig;
  readonly #memoryBytesMax: number;
  readonly #quiet: QuietPeriods;
  /** Set while the limit is in force. */
  #beforeThrottle: Counters | undefined;
  #beforeLimit: Counters | undefined;
  #oomKills = 0;

  constructor(node: ServiceNode, own: HostConfig, engine: EngineLimits, quiet: QuietPeriods) {
    this.#node = node;
    this.#own = own;
    // An update cannot remove a memory limit, so the machine's memory stands for none.
    this.#memoryBytesMax = own.Memory || engine.MemTotal;
    this.#quiet = quiet;
  }

  /** The update that restores the service's own CPU limit. */
  get ownCpu(): HostConfig {
    const { NanoCpus, CpuQuota } = this.#own;
    return NanoCpus ? { NanoCpus } : { CpuQuota: CpuQuota || -1 };
  }

  get ownMemory(): HostConfig {
    const { MemorySwap = 0 } = this.#own;
    return { Memory: this.#memoryBytesMax, MemorySwap: MemorySwap > 0 ? MemorySwap : ANY_SWAP_BYTES };
  }

  /** The engine has reported an OOM kill in the container. */
  onOom(): void {
    if (this.#beforeLimit !== undefined) this.#oomKills++;
  }

  /** Never raises the service's own limit. The engine rejects a mix of the two ways to state one. */
  async throttle(cpus: number): Promise<void> {
    const { NanoCpus = 0, CpuQuota = 0 } = this.#own;
    const periodUs = this.#own.CpuPeriod || CPU_PERIOD_US;
    const ownCpus = NanoCpus > 0 ? NanoCpus / 1e9 : CpuQuota > 0 ? CpuQuota / periodUs : Infinity;
    if (cpus >= ownCpus) return;
    const quota = { CpuQuota: Math.max(1000, Math.round(cpus * periodUs)) };
    await this.#quiet.inject(async () => {
      this.#beforeThrottle ??= await this.#counters();
      await this.#update(() => (NanoCpus > 0 ? { NanoCpus: Math.round(cpus * 1e9) } : quota));
    });
  }

  async unthrottle(): Promise<Throttling> {
    const before = this.#beforeThrottle;
    if (before === undefined) return { periods: 0, ms: 0 };
    await this.#update(() => this.ownCpu);
    this.#beforeThrottle = undefined;
    const now = await this.#counters();
    return { periods: since(before, now, 'periods'), ms: since(before, now, 'ms') };
  }

  limitMemory(limit: MemoryLimit): Promise<number | null> {
    return this.#quiet.inject(async () => {
      const counters = await this.#counters();
      const leastBytes = Math.max(LIMIT_BYTES_MIN, this.#own.MemoryReservation ?? 0);
      let bytes = Math.max(leastBytes, limitBytesOf(limit, counters.usageBytes));
      if (counters.usageBytes === 0 || bytes >= this.#memoryBytesMax) return null;
      this.#beforeLimit ??= counters;
      await this.#update((attempt, failure) => {
        // cgroup v1 rejects a limit below what it can reclaim, so the service gets little more than it has.
        const usageBytes = Number(USAGE.exec(failure)?.[1] ?? counters.usageBytes);
        if (attempt > 0) bytes = Math.max(bytes, usageBytes + (2 ** attempt * MIB) / 4);
        bytes = Math.min(bytes, this.#memoryBytesMax);
        return { Memory: bytes, MemorySwap: bytes + SWAP_BYTES };
      });
      return bytes;
    });
  }

  async unlimitMemory(): Promise<MemoryEvents> {
    const before = this.#beforeLimit;
    if (before === undefined) return { limitHits: 0, oomKills: 0 };
    await this.#update(() => this.ownMemory);
    const limitHits = since(before, await this.#counters(), 'limitHits');
    await this.#untilExitIsReported(limitHits > 0);
    const oomKills = this.#oomKills;
    this.#beforeLimit = undefined;
    this.#oomKills = 0;
    return { limitHits, oomKills };
  }

  /** For a quiet period. The nemesis still gets the counts. */
  async lift(): Promise<void> {
    if (this.#beforeThrottle !== undefined) await this.#update(() => this.ownCpu);
    if (this.#beforeLimit !== undefined) await this.#update(() => this.ownMemory);
  }

  /** The engine's events come late, and an exit after the heal would count as a crash. */
  async #untilExitIsReported(wasHit: boolean): Promise<void> {
    const node = this.#node;
    if (!wasHit && this.#oomKills === 0 && (await node.state()).Running) return;
    await untilOomExitIsReported({
      isExitReported: () => node.view.state === 'down',
      isEnding: async () => !(await node.state()).Running,
    });
    await node.catchUp();
  }

  /** An update also fails if the container stops or starts at the same moment. */
  async #update(configOf: (attempt: number, lastFailure: string) => HostConfig): Promise<void> {
    let failure = '';
    for (let attempt = 0; ; attempt++) {
      try {
        await this.#node.container.update(configOf(attempt, failure));
        return;
      } catch (error) {
        failure = reasonOf(error);
        const message = `the engine could not change the limits of service "${this.#node.id}"`;
        if (attempt === ATTEMPTS) throw new FaultlineError('engine-failed', `${message}: ${failure}`, error);
        await sleep(USAGE.test(failure) ? 0 : POLL_MS * attempt);
      }
    }
  }

  async #counters(): Promise<Counters> {
    const { StartedAt: startedAt } = await this.#node.state();
    const stats = await this.#node.container.stats({ stream: false, 'one-shot': true });
    const throttling = stats.cpu_stats?.throttling_data;
    const memory: { usage?: number; failcnt?: number; stats?: object } = stats.memory_stats ?? {};
    // On cgroup v2, `failcnt` counts only OOM events, and reclaim shows as scanned pages. v1 has no `pgscan`.
    const { pgscan } = (memory.stats ?? {}) as { pgscan?: number };
    return {
      startedAt,
      periods: throttling?.throttled_periods ?? 0,
      ms: (throttling?.throttled_time ?? 0) / 1e6,
      limitHits: (memory.failcnt ?? 0) + (pgscan ?? 0),
      usageBytes: memory.usage ?? 0,
    };
  }
}

function since(before: Counters, now: Counters, counter: 'periods' | 'ms' | 'limitHits'): number {
  return Math.max(0, now[counter] - (now.startedAt === before.startedAt ? before[counter] : 0));
}
