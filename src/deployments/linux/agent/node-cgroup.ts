/**
 * A cgroup for the node's processes, below that of its container. The agent stays outside, so a limit neither
 * starves nor kills it, and the container's own limits never change. It disappears with the container.
 */
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Capability, MemoryLimit } from '../../../core/cluster.ts';
import { FaultlineError, messageOf } from '../../../core/errors.ts';
import { CPU_PERIOD_US, limitBytesOf, type MemoryEvents, type Throttling } from '../resource-faults.ts';
import { runCommand } from './run-command.ts';

const ROOT = '/sys/fs/cgroup';
const CONTROLLERS = ['cpu', 'memory'] as const;
/** Added to a limit each time that the usage has outgrown it. */
const HEADROOM_BYTES = 256 * 1024;

type Controller = (typeof CONTROLLERS)[number];

export function controllersFor(needs: readonly Capability[]): Controller[] {
  return CONTROLLERS.filter((controller) => needs.includes(`resource.${controller}`));
}

export class NodeCgroup {
  readonly #isUnified = existsSync(join(ROOT, 'cgroup.controllers'));
  readonly #directories = new Map<Controller, string>();
  /** The counters when they were last reported. They rise only under a limit. */
  #throttling: Throttling = { periods: 0, ms: 0 };
  #memoryEvents: MemoryEvents = { limitHits: 0, oomKills: 0 };

  /** Throws a `FaultlineError` if the container cannot have these limits. */
  static async make(node: string, needs: readonly Capability[]): Promise<NodeCgroup> {
    const cgroup = new NodeCgroup();
    for (const controller of controllersFor(needs)) {
      try {
        await cgroup.#add(controller);
        cgroup.heal();
      } catch (error) {
        const message = `the engine cannot enforce a ${controller} limit in the container of ${node}`;
        throw new FaultlineError('no-cgroup', `${message}: ${messageOf(error)}`, error);
      }
    }
    return cgroup;
  }

  async #add(controller: Controller): Promise<void> {
    const parent = this.#isUnified ? ROOT : realpathSync(join(ROOT, controller));
    if (this.#directories.size === 0 || !this.#isUnified) {
      if (!processesOf(parent).includes(String(process.pid)))
        throw new Error(`${parent} is not the container's own cgroup`);
      await runCommand(['mount', '-o', 'remount,bind,rw', parent]);
    }
    if (this.#isUnified) {
      // A cgroup that has processes cannot pass controllers on.
      mkdirSync(join(parent, 'agent'), { recursive: true });
      for (const pid of processesOf(parent)) writeFileSync(join(parent, 'agent', 'cgroup.procs'), pid);
      writeFileSync(join(parent, 'cgroup.subtree_control'), `+${controller}`);
    }
    mkdirSync(join(parent, 'node'), { recursive: true });
    this.#directories.set(controller, join(parent, 'node'));
    const swap = this.#isUnified ? 'memory.swap.max' : 'memory.swappiness';
    if (controller === 'memory' && existsSync(this.#path(swap))) this.#write(swap, 0);
  }

  /** The argv prefix with which a process enters the cgroup. It must still be root. */
  get wrapper(): readonly string[] {
    return [...new Set(this.#directories.values())].flatMap((directory) => [
      ...['sh', '-c', 'echo $$ > "$0" && exec "$@"'],
      join(directory, 'cgroup.procs'),
    ]);
  }

  /** Null lifts the quota. */
  throttle(cpus: number | null): void {
    const quotaUs = cpus === null ? null : Math.round(cpus * CPU_PERIOD_US);
    if (this.#isUnified) {
      this.#write('cpu.max', `${quotaUs ?? 'max'} ${CPU_PERIOD_US}`);
      return;
    }
    // Version 1 rejects more than the parent's quota.
    const parentUs = Number(readFileSync(join(this.#directories.get('cpu')!, '../cpu.cfs_quota_us'), 'utf8'));
    this.#write('cpu.cfs_quota_us', quotaUs === null || (parentUs > 0 && quotaUs > parentUs) ? -1 : quotaUs);
  }

  unthrottle(): Throttling {
    this.throttle(null);
    const before = this.#throttling;
    const ms = this.#isUnified
      ? this.#read('cpu.stat', 'throttled_usec') / 1e3
      : this.#read('cpu.stat', 'throttled_time') / 1e6;
    this.#throttling = { periods: this.#read('cpu.stat', 'nr_throttled'), ms };
    return { periods: this.#throttling.periods - before.periods, ms: ms - before.ms };
  }

  /** Version 1 rejects a limit below what it can reclaim, so the node then gets no more than it has. */
  limitMemory(limit: MemoryLimit): number {
    const usage = this.#isUnified ? 'memory.current' : 'memory.usage_in_bytes';
    let bytes = limitBytesOf(limit, this.#read(usage));
    for (let attempt = 0; ; attempt++) {
      try {
        this.#setMemoryLimit(bytes);
        return bytes;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EBUSY') throw error;
        bytes = this.#read(usage) + attempt * HEADROOM_BYTES;
      }
    }
  }

  unlimitMemory(): MemoryEvents {
    this.#setMemoryLimit(null);
    const before = this.#memoryEvents;
    const limitHits = this.#isUnified ? this.#read('memory.events', 'max') : this.#read('memory.failcnt');
    const oomKills = this.#read(this.#isUnified ? 'memory.events' : 'memory.oom_control', 'oom_kill');
    this.#memoryEvents = { limitHits, oomKills };
    return { limitHits: limitHits - before.limitHits, oomKills: oomKills - before.oomKills };
  }

  heal(): void {
    if (this.#directories.has('cpu')) this.throttle(null);
    if (this.#directories.has('memory')) this.#setMemoryLimit(null);
  }

  #setMemoryLimit(bytes: number | null): void {
    if (this.#isUnified) this.#write('memory.max', bytes ?? 'max');
    else this.#write('memory.limit_in_bytes', bytes ?? -1);
  }

  #path(file: string): string {
    return join(this.#directories.get(file.split('.')[0] as Controller)!, file);
  }

  #write(file: string, value: number | string): void {
    writeFileSync(this.#path(file), String(value));
  }

  /** The file's only number, or that of the line with this key. */
  #read(file: string, key?: string): number {
    const text = readFileSync(this.#path(file), 'utf8');
    return Number(key === undefined ? text : (new RegExp(`^${key} (\\d+)`, 'm').exec(text)?.[1] ?? 0));
  }
}

function processesOf(cgroup: string): string[] {
  return readFileSync(join(cgroup, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean);
}
