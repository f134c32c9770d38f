/**
 * Every container and network is labelled with its run and with the control process that created it. A run
 * removes its resources by these labels, and `heal` removes those whose control process has died.
 */
import { hostname } from 'node:os';
import { bootId, isAlive, pidNamespace, refOf } from '../linux/proc.ts';

export const RUN_LABEL = 'faultline.run';
export const CONTROL_LABEL = 'faultline.control';
export const DIRECTORY_LABEL = 'faultline.folder';

export type Labels = Readonly<Record<string, string>>;

export function labelsOf(run: string, runDir: string): Labels {
  const { pid, startTicks } = refOf(process.pid)!;
  return {
    [RUN_LABEL]: run,
    [CONTROL_LABEL]: [hostname(), bootId(), pid, startTicks, pidNamespace()].join(' '),
    [DIRECTORY_LABEL]: runDir,
  };
}

/**
 * Whether the control process is certainly dead. Several machines can share an engine, and a process on
 * another machine or in another PID namespace is assumed to be alive.
 */
export function isAbandoned(labels: Labels): boolean {
  const [host, boot, pid, startTicks, namespace = pidNamespace()] = (labels[CONTROL_LABEL] ?? '').split(' ');
  if (host !== hostname()) return false;
  // A system without /proc has no boot id, and its virtual machine may have the same host name.
  if (boot !== bootId()) return boot !== 'unknown' && bootId() !== 'unknown';
  return namespace === pidNamespace() && !isAlive({ pid: Number(pid), startTicks: startTicks! });
}
