/** CPU time of other processes, threads included. */
import { readFileSync } from 'node:fs';

/** The clock tick of /proc, which is the same on all current Linux systems. */
const TICK_MS = 10;
/** The indices of user and system time after the name field, which may contain anything. */
const [USER, SYSTEM] = [11, 12] as const;

/** The milliseconds that the processes have used since they started. */
export function cpuMsOf(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return sum + (Number(fields[USER]) + Number(fields[SYSTEM])) * TICK_MS;
  }, 0);
}
