/**
 * Notes what the simulator refuses to the programs of a node, although Linux might grant it. Most programs
 * fall back, so a refusal matters only if the node then fails.
 */
import { Errno, type ErrnoCode } from '../../../sim/kernel/errno.ts';
import type { Refusal } from '../../program-runtime.ts';
import { nameOfCall, numberOfCall } from '../abi/system-calls.ts';
import type { Thread } from './thread.ts';

/** The C library tries these in every process, and always falls back. */
const PROBES = new Set(['rseq', 'clone3'].map(numberOfCall));
const KERNEL_PATH = /^\/(proc|sys)\//;
const REFUSALS_MAX = 1000;
/** By call: which argument is the path. */
const PATH_ARGUMENT = new Map(
  [
    'open stat lstat access readlink statfs chdir',
    'openat newfstatat faccessat faccessat2 readlinkat',
  ].flatMap((names, at) => names.split(' ').map((name) => [numberOfCall(name), at] as const)),
);

/** An error that Linux may not return. A plain `Errno` is one that Linux returns too. */
export class Refused extends Errno {
  /** The flag or option that is not simulated. Undefined if the whole call is not. */
  readonly feature: string | undefined;

  constructor(code: ErrnoCode, feature?: string) {
    super(code);
    this.feature = feature;
  }
}

export class Refusals {
  /** By name, the latest last. */
  readonly #all = new Map<string, Refusal>();

  readonly #nowNs: () => number;

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs;
  }

  get all(): readonly Refusal[] {
    return [...this.#all.values()];
  }

  onIncarnation(): void {
    for (const [name, each] of this.#all) this.#all.set(name, { ...each, isNew: false, metNs: undefined });
  }

  /** Call before the result replaces the thread's registers. */
  onError({ call, memory, tracee }: Thread, error: Errno): void {
    const { code } = error;
    if (error instanceof Refused && !PROBES.has(call)) this.onRefused(nameOfCall(call), error);
    // The data directory is a file system of its own here, but seldom on a real machine.
    if (code === 'EXDEV') this.#add('call', `${nameOfCall(call)} between file systems (${code})`);
    const at = code === 'ENOENT' ? PATH_ARGUMENT.get(call) : undefined;
    const address = at === undefined ? 0 : tracee.registers.argument(at);
    const path = address === 0 ? '' : memory.knownString(address);
    if (KERNEL_PATH.test(path)) this.#add('path', path.replace(/(?<=^\/proc\/(\w+\/task\/)?)\d+/g, 'PID'));
  }

  onRefused(call: string, { code, feature }: Refused): void {
    this.#add('call', `${call}${feature === undefined ? '' : ` with ${feature}`} (${code})`);
  }

  #add(kind: Refusal['kind'], name: string): void {
    const { isNew = true, metNs = this.#nowNs() } = this.#all.get(name) ?? {};
    const refusal = { kind, name, isNew, metNs };
    if (this.#all.delete(name) || this.#all.size < REFUSALS_MAX) this.#all.set(name, refusal);
  }
}
