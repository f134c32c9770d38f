/** CPU time of other processes, threads included. */
import { readdirSync, readFileSync } from 'node:fs';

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

/** Of this process, its running children, and the children that it has waited for. */
export function familyCpuMs(): number {
  const fieldsOf = (pid: string): string[] =>
    readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ');
  const [reapedUser, reapedSystem] = fieldsOf('self')
    .slice(SYSTEM + 1)
    .map(Number);
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').split(' ').filter(Boolean);
  // Unlike `stat`, this has nanoseconds.
  const runNs = children
    .flatMap((pid) =>
      readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}/schedstat`),
    )
    .reduce((sum, file) => sum + Number.parseInt(readFileSync(file, 'utf8'), 10), 0);
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000 + (reapedUser! + reapedSystem!) * TICK_MS + runNs / 1e6;
}
