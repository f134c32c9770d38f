/**
 * Reads process state from /proc, or from `ps` on systems without it. Pids are reused, so a process is
 * identified by its pid and its start time.
 */
import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { hasProc, listedProcess } from './ps.ts';

export interface ProcessRef {
  readonly pid: number;
  /** Start time in ticks since boot, as the kernel prints it; without /proc, the date and time. */
  readonly startTicks: string;
}

/** Field positions in /proc/PID/stat, counted after the name, which may contain any character. */
const STATE_FIELD = 0;
const PARENT_FIELD = 1;
const START_FIELD = 19;
/** In the signal masks of /proc/PID/status. */
const SIGKILL_BIT = 1n << 8n;

function statFields(pid: number | string): string[] | null {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return text.slice(text.lastIndexOf(')') + 2).split(' ');
  } catch {
    return null;
  }
}

/** R running, S sleeping, T stopped, Z zombie; null if there is no such process. */
export function stateOf(pid: number): string | null {
  if (!hasProc()) return listedProcess(pid)?.state ?? null;
  return statFields(pid)?.[STATE_FIELD] ?? null;
}

/** The parent's pid, or null if there is no such process. Needs /proc. */
export function parentOf(pid: number): number | null {
  const parent = statFields(pid)?.[PARENT_FIELD];
  return parent === undefined ? null : Number(parent);
}

export function ownerOf(pid: number): number | undefined {
  return (hasProc() ? statSync(`/proc/${pid}`, { throwIfNoEntry: false }) : listedProcess(pid))?.uid;
}

/** Whether all threads have stopped. A thread blocked on disk I/O stops only when the I/O completes. */
export function isStopped(pid: number): boolean {
  if (!hasProc()) return stateOf(pid) === 'T';
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    return threads.every((thread) => statFields(`${pid}/task/${thread}`)?.[STATE_FIELD] === 'T');
  } catch {
    return false;
  }
}

/** Whether a thread is running, or waits for a CPU or the disk. False without /proc. */
export function isWorking(pid: number): boolean {
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    return threads.some((thread) => /^[RD]$/.test(statFields(`${pid}/task/${thread}`)?.[STATE_FIELD] ?? ''));
  } catch {
    return false;
  }
}

/** Whether the process has exited, or has a pending SIGKILL. Needs /proc. */
export function isEnding(pid: number): boolean {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const pending = BigInt(`0x${/^ShdPnd:\s*(\w+)/m.exec(status)?.[1] ?? 0}`);
    return /^State:\s*Z/m.test(status) || (pending & SIGKILL_BIT) !== 0n;
  } catch {
    return true;
  }
}

/** The process that currently has this pid. */
export function refOf(pid: number): ProcessRef | null {
  const startTicks = hasProc() ? statFields(pid)?.[START_FIELD] : listedProcess(pid)?.started;
  return startTicks === undefined ? null : { pid, startTicks };
}

export function isAlive(ref: ProcessRef): boolean {
  if (!hasProc()) {
    const listed = listedProcess(ref.pid);
    return listed?.started === ref.startTicks && listed.state !== 'Z';
  }
  const fields = statFields(ref.pid);
  return fields !== null && fields[START_FIELD] === ref.startTicks && fields[STATE_FIELD] !== 'Z';
}

/** Sends SIGKILL unless the pid has been reused. Returns whether it was sent. */
export function killIfAlive(ref: ProcessRef): boolean {
  if (!isAlive(ref)) return false;
  try {
    // Only Linux can kill a process when its parent dies. Elsewhere, a leader takes its group with it.
    const isLeader = !hasProc() && listedProcess(ref.pid)?.group === ref.pid;
    process.kill(isLeader ? -ref.pid : ref.pid, 'SIGKILL');
    return true;
  } catch {
    return false;
  }
}

/**
 * Kills what is left of the process group of a leader that has just exited, on a system where the marker may
 * not identify its orphans. The id of a group is not reused while it has members.
 */
export function killOrphansOf(leader: number): void {
  if (hasProc() || (stateOf(leader) ?? 'Z') !== 'Z') return;
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // The group is empty.
  }
}

/**
 * Random for each boot. The start times of /proc are meaningful only within one boot, unlike those of `ps`.
 */
export function bootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return 'unknown';
  }
}

/** A container shares the boot id of its host, but has its own namespace of process ids. */
export function pidNamespace(): string {
  try {
    return readlinkSync('/proc/self/ns/pid');
  } catch {
    return 'unknown';
  }
}
