/** Resident memory, as Linux reports it. */
import { readFileSync } from 'node:fs';

const KIB_PER_MB = 1e6 / 1024;

export function residentMb(pid: number): number {
  return sizeMb(statusOf(pid), 'VmRSS');
}

/** The peak of `process.resourceUsage()` will not do, because it starts at the size of the parent process. */
export function peakMb(pid: number = process.pid): number {
  return peakMbIn(statusOf(pid));
}

/** `status` is the text of `/proc/PID/status`. */
export function peakMbIn(status: string): number {
  return sizeMb(status, 'VmHWM');
}

function statusOf(pid: number): string {
  return readFileSync(`/proc/${pid}/status`, 'utf8');
}

function sizeMb(status: string, field: string): number {
  return Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(status)![1]) / KIB_PER_MB;
}
