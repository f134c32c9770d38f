/**
 * Reads from /proc how this machine has divided its CPU between a run and other programs. The run consists of
 * the control process, its descendants, and those of its containers that are on this machine.
 */
import { readdirSync, readFileSync } from 'node:fs';

export interface CpuUsage {
  /** The time on a run queue of the run's thread that waited most. */
  readonly longestWaitNs: number;
  /** The share of the cores' time that went to other programs, including other virtual machines. */
  readonly foreignRatio: number;
  /** The share that went to other virtual machines. */
  readonly stolenRatio: number;
  /** Includes the time of the run's own background processes, which give way to the others. */
  readonly idleRatio: number;
}

/** Field positions in /proc/PID/stat, counted after the name. `times` include those of reaped children. */
const STAT = { parent: 1, times: [11, 15], nice: 16 } as const;
/** Field positions in a core's line of /proc/stat. The guest times that follow are counted twice. */
const CORE = { idle: 3, ioWait: 4, stolen: 7, count: 8 } as const;
/** A container's process enters its cgroup only after it has started, so one look is not enough. */
const LOOKS_MAX = 2;
const BACKGROUND_NICE = 19;

export class CpuMeter {
  readonly #containerIds: () => readonly string[];
  readonly #root: string;
  /** By pid: `own`, or how often the process was found to be foreign. This keeps a measurement cheap. */
  #processes = new Map<string, 'own' | number>();
  #counters = new Map<string, number>();

  constructor(containerIds: () => readonly string[], root = '/proc') {
    this.#containerIds = containerIds;
    this.#root = root;
  }

  /** The usage since the previous call. Undefined without /proc, or if no clock tick has passed. */
  measure(): CpuUsage | undefined {
    const before = this.#counters;
    this.#counters = new Map();
    const growth = (name: string, value: number): number => {
      this.#counters.set(name, value);
      return Math.max(0, value - (before.get(name) ?? 0));
    };
    const ticks = this.#coreTicks().map((value, field) => growth(`cores ${field}`, value));
    const ownNice = this.#stat(`${process.pid}`)[STAT.nice] ?? 0;
    let ownTicks = 0;
    let backgroundTicks = 0;
    let longestWaitNs = 0;
    for (const pid of this.#ownPids()) {
      const stat = this.#stat(pid);
      const usedTicks = growth(pid, sum(stat.slice(...STAT.times)));
      ownTicks += usedTicks;
      if (stat[STAT.nice] === BACKGROUND_NICE && ownNice < BACKGROUND_NICE) backgroundTicks += usedTicks;
      for (const thread of this.#ids(`${pid}/task`).map((id) => `${pid}/task/${id}`)) {
        const waitNs = growth(thread, Number(this.#text(`${thread}/schedstat`).split(' ')[1] ?? 0));
        // A background thread has asked to wait, and does so on any busy core.
        if (waitNs > longestWaitNs && (this.#stat(thread)[STAT.nice] ?? 0) <= ownNice) longestWaitNs = waitNs;
      }
    }
    const total = sum(ticks);
    if (total === 0) return undefined;
    const idleTicks = ticks[CORE.idle]! + ticks[CORE.ioWait]!;
    return {
      longestWaitNs,
      foreignRatio: Math.max(0, total - idleTicks - ownTicks) / total,
      stolenRatio: ticks[CORE.stolen]! / total,
      idleRatio: (idleTicks + backgroundTicks) / total,
    };
  }

  /** Each field, summed over the cores that the control process may use. */
  #coreTicks(): number[] {
    const mask = /^Cpus_allowed:\s*([\da-f,]+)/m.exec(this.#text(`${process.pid}/status`))?.[1];
    const allowed = mask === undefined ? -1n : BigInt(`0x${mask.replaceAll(',', '')}`);
    const cores = [...this.#text('stat').matchAll(/^cpu(\d+) +(.*)/gm)]
      .filter(([, core]) => (allowed >> BigInt(core!)) & 1n)
      .map(([, , fields]) => fields!.split(' ').map(Number));
    return Array.from({ length: CORE.count }, (_, field) => sum(cores.map((core) => core[field] ?? 0)));
  }

  #ownPids(): string[] {
    const before = this.#processes;
    const known = new Map<string, 'own' | number>([[`${process.pid}`, 'own']]);
    const containerIds = this.#containerIds();
    const belongs = (pid: string): boolean => {
      const parent = this.#stat(pid)[STAT.parent];
      if (parent && isOwn(`${parent}`)) return true;
      const cgroups = containerIds.length === 0 ? '' : this.#text(`${pid}/cgroup`);
      return containerIds.some((id) => cgroups.includes(id));
    };
    const isOwn = (pid: string): boolean => {
      if (!known.has(pid)) {
        const state = before.get(pid) ?? 0;
        known.set(pid, state);
        if (state !== 'own' && state < LOOKS_MAX) known.set(pid, belongs(pid) ? 'own' : state + 1);
      }
      return known.get(pid) === 'own';
    };
    this.#processes = known;
    return this.#ids('').filter(isOwn);
  }

  #stat(directory: string): number[] {
    const text = this.#text(`${directory}/stat`);
    const afterName = text.slice(text.lastIndexOf(')') + 2);
    return afterName.split(' ').map(Number);
  }

  /** Empty if the process has exited meanwhile. */
  #text(file: string): string {
    try {
      return readFileSync(`${this.#root}/${file}`, 'utf8');
    } catch {
      return '';
    }
  }

  #ids(directory: string): string[] {
    try {
      return readdirSync(`${this.#root}/${directory}`).filter((name) => /^\d+$/.test(name));
    } catch {
      return [];
    }
  }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
