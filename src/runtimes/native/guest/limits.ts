/** Ends a run in which a guest computes without end, or takes too much of the host's memory. */
import { readFileSync } from 'node:fs';
import type { SimWorld } from '../../../sim/world.ts';
import { PAGE_BYTES } from '../abi/words.ts';
import { unsupported } from './outcome.ts';
import type { Thread } from './thread.ts';

/** CPU seconds between two system calls, and resident mebibytes of one process. */
const DEFAULTS = { FAULTLINE_HANG_TIMEOUT: 10, FAULTLINE_GUEST_MEMORY: 4096 } as const;
/** The command of an image may compile its program first, as `ts-node` does. */
const CONTAINER_HANG_TIMEOUT_S = 120;
const CALLS_PER_MEMORY_CHECK = 2000;
const TICKS_PER_S = 100;
/** In `/proc/PID/stat`, counted from the field after the name. */
const STAT = { userTicks: 11, systemTicks: 12, residentPages: 21 } as const;

function limitOf(variable: keyof typeof DEFAULTS, byDefault: number = DEFAULTS[variable]): number {
  const given = Number(process.env[variable]);
  return given > 0 ? given : byDefault;
}

export class GuestLimits {
  readonly #world: SimWorld;
  /** The CPU time of the thread at the first tick since it was resumed. */
  #fromS: number | null = null;

  constructor(world: SimWorld) {
    this.#world = world;
  }

  onResume(thread: Thread): void {
    this.#fromS = null;
    if (++this.#world.callCount % CALLS_PER_MEMORY_CHECK === 0) this.#checkedCpuS(thread);
  }

  /** The thread is still running. CPU time counts, so that the load of the host does not. */
  onTick(thread: Thread): void {
    this.#world.progressCount++;
    const cpuS = this.#checkedCpuS(thread);
    this.#fromS ??= cpuS;
    const { files, machine } = thread.process;
    const mayCompile = files.vfs.mounts !== undefined && !machine.isStopping;
    const limitS = limitOf('FAULTLINE_HANG_TIMEOUT', mayCompile ? CONTAINER_HANG_TIMEOUT_S : undefined);
    if (cpuS - this.#fromS >= limitS)
      unsupported(
        `it has computed for ${limitS} s without a system call (FAULTLINE_HANG_TIMEOUT); a loop that waits ` +
          'for another thread never ends if its variables keep changing',
      );
  }

  #checkedCpuS({ tracee: { id } }: Thread): number {
    const text = readFileSync(`/proc/${id}/task/${id}/stat`, 'latin1');
    const fields = text
      .slice(text.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number);
    const limitMiB = limitOf('FAULTLINE_GUEST_MEMORY');
    if (fields[STAT.residentPages]! * PAGE_BYTES > limitMiB * 2 ** 20)
      unsupported(`it uses more than ${limitMiB} MiB of memory (FAULTLINE_GUEST_MEMORY)`);
    return (fields[STAT.userTicks]! + fields[STAT.systemTicks]!) / TICKS_PER_S;
  }
}
