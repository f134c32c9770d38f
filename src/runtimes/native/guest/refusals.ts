/**
 * Notes what the simulator refuses to the programs of a node, although Linux might grant it. Most programs
 * fall back, so a refusal matters only if the node then fails.
 */
import type { Errno, ErrnoCode } from '../../../sim/kernel/errno.ts';
import type { Refusal } from '../../program-runtime.ts';
import { nameOfCall, numberOfCall } from '../abi/system-calls.ts';
import type { Thread } from './thread.ts';

const UNSUPPORTED: readonly ErrnoCode[] = [
  'ENOSYS',
  'ENOTSUP',
  'ENOPROTOOPT',
  'EAFNOSUPPORT',
  'EPROTONOSUPPORT',
];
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

export class Refusals {
  /** By name, the latest last. */
  readonly #all = new Map<string, Refusal>();

  get all(): readonly Refusal[] {
    return [...this.#all.values()];
  }

  onIncarnation(): void {
    for (const [name, each] of this.#all) this.#all.set(name, { ...each, isNew: false });
  }

  /** Call before the result replaces the thread's registers. */
  onError({ call, memory, tracee }: Thread, { code }: Errno): void {
    if (UNSUPPORTED.includes(code) && !PROBES.has(call)) this.#add('call', `${nameOfCall(call)} (${code})`);
    const at = code === 'ENOENT' ? PATH_ARGUMENT.get(call) : undefined;
    const address = at === undefined ? 0 : tracee.registers.argument(at);
    const path = address === 0 ? '' : memory.string(address);
    if (KERNEL_PATH.test(path)) this.#add('path', path.replace(/(?<=^\/proc\/(\w+\/task\/)?)\d+/g, 'PID'));
  }

  #add(kind: Refusal['kind'], name: string): void {
    const refusal = this.#all.get(name) ?? { kind, name, isNew: true };
    if (this.#all.delete(name) || this.#all.size < REFUSALS_MAX) this.#all.set(name, refusal);
  }
}
