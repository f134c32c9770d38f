/**
 * `running.json`: the processes and resources that a run currently owns on this machine. If the watchdog or a
 * node's agent is killed too, `heal` uses it to clean up. The file is untrusted input when it is read.
 */
import {
  lstatSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join, sep } from 'node:path';
import { BadInputError } from '../../../core/errors.ts';
import { FORMAT_VERSIONS, newerFormatError } from '../../../core/format-versions.ts';
import { bootId, isAlive, killIfAlive, ownerOf, type ProcessRef, pidNamespace, refOf } from '../proc.ts';
import { parseResource, type Resource, removeResources, resourceOfCommand, type Scope } from './resources.ts';

const FILE = 'running.json';
export const RUNNING_FILE_BYTES_MAX = 1024 * 1024;
/** The file's modification time is the only sign of life that another PID namespace can see. */
const HEARTBEAT_MS = 2000;
const SILENCE_MS_MAX = 60_000;

interface NamedProcess extends ProcessRef {
  readonly name: string;
}

interface Running {
  /** The boot that the process ids refer to. Null in format version 1. */
  readonly bootId: string | null;
  /** The namespace that they refer to. Older files have none. */
  readonly pidNamespace?: unknown;
  readonly control: ProcessRef | null;
  readonly processes: readonly NamedProcess[];
  /** In order of creation. */
  readonly resources: readonly Resource[];
}

export class RunningList {
  readonly #path: string;
  readonly #processes = new Map<string, ProcessRef>();
  readonly #resources: Resource[] = [];
  readonly #control = refOf(process.pid);
  #isOpen = false;
  #heartbeat: NodeJS.Timeout | undefined;

  constructor(runDir: string) {
    this.#path = join(runDir, FILE);
  }

  /** Creates the file; throws if it cannot be written. */
  open(): void {
    this.#write();
    this.#isOpen = true;
    this.#heartbeat = setInterval(() => this.#touch(), HEARTBEAT_MS).unref();
  }

  add(name: string, ref: ProcessRef): void {
    this.#processes.set(name, ref);
    this.#update();
  }

  delete(name: string): void {
    if (this.#processes.delete(name)) this.#update();
  }

  addResource(resource: Resource): void {
    this.#resources.push(resource);
    this.#update();
  }

  /** Call when everything has been cleaned up. */
  remove(): void {
    clearInterval(this.#heartbeat);
    if (this.#isOpen) rmSync(this.#path, { force: true });
    this.#isOpen = false;
  }

  #touch(): void {
    try {
      utimesSync(this.#path, new Date(), new Date());
    } catch {
      // The run directory was deleted.
    }
  }

  #update(): void {
    if (!this.#isOpen) return;
    try {
      this.#write();
    } catch {
      // A full disk must not end the run. The watchdog has the same list, and a stale entry is harmless.
    }
  }

  /** Atomic, so that a reader never sees a partial file. */
  #write(): void {
    const running: Running = {
      bootId: bootId(),
      pidNamespace: pidNamespace(),
      control: this.#control,
      processes: [...this.#processes].map(([name, ref]) => ({ name, ...ref })),
      resources: this.#resources,
    };
    const text = JSON.stringify({ version: FORMAT_VERSIONS.running, ...running });
    writeFileSync(`${this.#path}.new`, `${text}\n`);
    renameSync(`${this.#path}.new`, this.#path);
  }
}

/** Whether the directory belongs to a run whose control process died without cleaning up. */
export function isLeftBehind(runDir: string, scope: Scope = 'control'): boolean {
  const path = join(runDir, FILE);
  const running = readRunning(path, scope);
  return running !== null && !isInProgress(running, path);
}

/**
 * Cleans up after the run in this directory and returns one line per action. A run in progress is left alone.
 * Throws `BadInputError`, before acting on any of it, if the file holds something that faultline does not
 * write.
 */
export function healLeftovers(runDir: string, scope: Scope = 'control'): string[] {
  const path = join(runDir, FILE);
  const running = readRunning(path, scope);
  if (running === null) return [];
  if (isInProgress(running, path))
    return [`${runDir} is a run that is still going on (process ${running.control!.pid}); left alone`];
  const writerUid = lstatSync(path).uid;
  const killed = (isThisBoot(running) ? running.processes : []).filter(isAlive).flatMap((each) => {
    const what = `${each.name} (process ${each.pid})`;
    const isOurs = mayKill(writerUid, each) && (running.bootId !== null || belongsToRun(each, runDir));
    if (!isOurs) return [`did not kill ${what}: ${path} lists it, but it does not belong to that run`];
    return killIfAlive(each) ? [`killed ${what}, left behind by ${runDir}`] : [];
  });
  const removed = removeResources(running.resources).map((action) => `${action}, left behind by ${runDir}`);
  rmSync(path, { force: true });
  return [...killed, ...removed];
}

function isThisBoot(running: Running): boolean {
  return running.bootId === null || running.bootId === bootId();
}

function isInProgress(running: Running, path: string): boolean {
  // Without /proc on one side, different boot ids do not prove a reboot.
  const isOtherBoot = !isThisBoot(running) && ![running.bootId, bootId()].includes('unknown');
  if (isOtherBoot || running.control === null) return false;
  if ((running.pidNamespace ?? pidNamespace()) === pidNamespace()) return isAlive(running.control);
  const modifiedMs = lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
  return Date.now() - modifiedMs < SILENCE_MS_MAX;
}

/** `heal` may run as root over a shared /tmp. It kills only what the file's owner could have killed. */
function mayKill(writerUid: number, { pid }: ProcessRef): boolean {
  if (writerUid === 0 || writerUid === process.getuid?.()) return true;
  return ownerOf(pid) === writerUid;
}

/**
 * Version 1 has no boot id, so a file from another machine may name a process here by coincidence. Nodes run
 * in their data directory; the watchdog and the agents are recognized by their entry point.
 */
function belongsToRun({ pid }: ProcessRef, runDir: string): boolean {
  try {
    if (readlinkSync(`/proc/${pid}/cwd`).startsWith(realpathSync(runDir) + sep)) return true;
    const argv = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
    return argv.some((token) =>
      /\/src\/(host|deployments\/linux\/(cleanup-watchdog|guardian|agent))\.js$/.test(token),
    );
  } catch {
    return false;
  }
}

function readRunning(path: string, scope: Scope): Running | null {
  const reject = (reason: string) =>
    new BadInputError('malformed-file', `${path} was not healed: ${reason}; move it away if it is not yours`);
  let text: string;
  try {
    const stats = lstatSync(path);
    if (!stats.isFile()) throw reject('it is not a regular file');
    if (stats.size > RUNNING_FILE_BYTES_MAX) throw reject(`it exceeds ${RUNNING_FILE_BYTES_MAX} bytes`);
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof BadInputError) throw error;
    // No such file, or another user's run.
    return null;
  }
  const stored = parseObject(text);
  if (stored === null) throw reject('it is not a JSON object');
  const { version = 1, control, processes } = stored;
  if (typeof version === 'number' && version > FORMAT_VERSIONS.running)
    throw newerFormatError('running', path, version);
  const entries = version === 1 ? stored.undos : stored.resources;
  const boot = version === 1 ? null : stored.bootId;
  const isWellFormed =
    (version === 1 || (version === 2 && typeof boot === 'string')) &&
    (control === null || isProcessRef(control)) &&
    Array.isArray(processes) &&
    processes.every((each) => isProcessRef(each) && typeof (each as NamedProcess).name === 'string') &&
    Array.isArray(entries);
  if (!isWellFormed) throw reject('it is not a list of processes and resources');
  const resources = entries.map((entry) => {
    const resource = version === 1 ? resourceOfCommand(entry, scope) : parseResource(entry, scope);
    if (resource !== null) return resource;
    throw reject(`${JSON.stringify(entry).slice(0, 200)} is not a resource that faultline creates here`);
  });
  return { bootId: boot as string | null, pidNamespace: stored.pidNamespace, control, processes, resources };
}

function parseObject(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' ? (value as Record<string, unknown> | null) : null;
  } catch {
    return null;
  }
}

/** A pid of 0 or below would signal a whole process group. */
function isProcessRef(value: unknown): value is ProcessRef {
  const { pid, startTicks } = (value ?? {}) as Partial<ProcessRef>;
  return Number.isSafeInteger(pid) && pid! > 0 && typeof startTicks === 'string';
}
