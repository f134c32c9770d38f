/** The processes of a pod's own containers, as the sidecar sees them in the namespace that they all share. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { FaultlineError } from '../../../../core/errors.ts';
import { markedPids } from '../../../linux/cleanup/resources.ts';
import {
  isAlive,
  isEnding,
  isStopped,
  type ProcessRef,
  parentOf,
  refOf,
  stateOf,
} from '../../../linux/proc.ts';
import { signalTree } from '../../../linux/process-tree.ts';

/** The pod's infrastructure process, or the sidecar's main process if the namespace is not shared. */
const INIT_PID = 1;
/** The kubelet mounts a container's termination message from `…/pods/UID/containers/NAME/ID`. */
const TERMINATION_MESSAGE = /^\S+ \S+ \S+ \S*\/containers\/([a-z0-9-]+)\/[0-9a-f]{8} /m;
/** The runtime's helper, before it becomes a container's program. Stopping it would block the runtime. */
const RUNTIME_HELPER = 'runc:[';
const EFFECT_MS_MAX = 5000;
const POLL_MS = 10;
const END_POLL_MS = 50;

export class PodProcesses {
  #paused: ProcessRef[] = [];

  /** Nothing runs between the first and the last SIGKILL, so no process sees another one die. */
  async kill(): Promise<number | null> {
    const all = stopAll();
    const main = mainAmong(all);
    for (const { pid } of all) send(pid, 'SIGKILL');
    this.#paused = [];
    if (await eventually(() => !all.some(isAlive))) return main;
    // A process that waits for its disk dies when the wait ends, and runs no code of its own before that.
    if (all.every((ref) => !isAlive(ref) || isEnding(ref.pid))) return main;
    throw new FaultlineError('kill-failed', 'a process of the pod has survived SIGKILL');
  }

  async pause(): Promise<number | null> {
    const all = stopAll();
    this.#paused.push(...all);
    await eventually(() => all.every((ref) => !isAlive(ref) || isStopped(ref.pid)));
    const main = mainAmong(all.filter(({ pid }) => isStopped(pid)));
    if (main === null) await this.resume();
    return main;
  }

  /** Children continue first, so that no parent finds a stopped child. */
  async resume(): Promise<number | null> {
    const all = this.#paused.splice(0).filter(isAlive);
    const main = mainAmong(all);
    for (const { pid } of all.toReversed()) send(pid, 'SIGCONT');
    return (await eventually(() => all.every(({ pid }) => stateOf(pid) !== 'T'))) ? main : null;
  }

  async untilEnded(): Promise<void> {
    while (podProcesses().length > 0) await sleep(END_POLL_MS);
  }
}

/** The main process of each running container, by the container's name. */
export function containerProcesses(): Map<string, ProcessRef> {
  const mains = new Map<string, ProcessRef>();
  for (const ref of podProcesses()) {
    const name = isStartedByRuntime(ref) ? containerOf(ref.pid) : undefined;
    if (name !== undefined && !mains.has(name)) mains.set(name, ref);
  }
  return mains;
}

export function incarnationOf(container: string): string | null {
  const main = containerProcesses().get(container);
  return main === undefined || isEnding(main.pid) ? null : `${main.pid}:${main.startTicks}`;
}

export function killMarked(marker: string): null {
  signalTree(markedPids(marker), 'SIGKILL');
  return null;
}

/** The oldest first. The sidecar's processes are those that share its mounts. */
function podProcesses(): ProcessRef[] {
  const sidecar = mountNamespaceOf(process.pid);
  const isOfPod = (pid: number): boolean =>
    pid > INIT_PID &&
    ![sidecar, undefined].includes(mountNamespaceOf(pid)) &&
    !read(`/proc/${pid}/comm`).startsWith(RUNTIME_HELPER);
  return readdirSync('/proc')
    .map(Number)
    .filter(isOfPod)
    .flatMap((pid) => refOf(pid) ?? [])
    .sort((a, b) => Number(a.startTicks) - Number(b.startTicks) || a.pid - b.pid);
}

/** Repeats until a scan finds nothing new, because a process may fork between the scan and the signal. */
function stopAll(): ProcessRef[] {
  const stopped = new Map<number, ProcessRef>();
  for (;;) {
    const fresh = podProcesses().filter(({ pid }) => !stopped.has(pid));
    if (fresh.length === 0) return [...stopped.values()];
    for (const ref of fresh) {
      send(ref.pid, 'SIGSTOP');
      stopped.set(ref.pid, ref);
    }
  }
}

function mainAmong(refs: readonly ProcessRef[]): number | null {
  return refs.find(isStartedByRuntime)?.pid ?? null;
}

/** The parent of a container's main process, and of a command that runs with exec, is outside the pod. */
function isStartedByRuntime({ pid }: ProcessRef): boolean {
  return parentOf(pid) === 0;
}

function containerOf(pid: number): string | undefined {
  return TERMINATION_MESSAGE.exec(read(`/proc/${pid}/mountinfo`))?.[1];
}

/** Undefined for a process that has exited. Without SYS_PTRACE, that of another container is hidden. */
function mountNamespaceOf(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/mnt`);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES' && stateOf(pid) !== 'Z' ? 'hidden' : undefined;
  }
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has exited. If the signal was not permitted, the check of its effect shows that.
  }
}

async function eventually(holds: () => boolean): Promise<boolean> {
  const endMs = performance.now() + EFFECT_MS_MAX;
  while (!holds() && performance.now() < endMs) await sleep(POLL_MS);
  return holds();
}
