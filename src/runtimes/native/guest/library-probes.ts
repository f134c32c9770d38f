/**
 * In each directory of its search path, glibc's dynamic loader first tries one subdirectory for each class of
 * CPU that the host belongs to. The number of these calls differs between hosts, and must not affect a run.
 */
import { Errno } from '../../../sim/kernel/errno.ts';
import { numberOfCall } from '../abi/system-calls.ts';
import type { Outcome } from './outcome.ts';
import type { Thread } from './thread.ts';

const CPU_DIRECTORY = /\/(glibc-hwcaps|tls|haswell|xeon_phi|avx512_1|x86_64)(\/|$)/;
/** By call: which argument is the path. */
const PATH_ARGUMENT = new Map(
  Object.entries({ open: 0, stat: 0, openat: 1, newfstatat: 1 }).map(([name, at]) => [
    numberOfCall(name),
    at,
  ]),
);

/** Whether the thread's call has looked in vain for a library that is specific to a CPU. */
export function isFailedProbe({ call, memory, tracee }: Thread, outcome: Outcome): boolean {
  const at = outcome instanceof Errno && outcome.code === 'ENOENT' ? PATH_ARGUMENT.get(call) : undefined;
  const address = at === undefined ? 0 : tracee.registers.argument(at);
  return address !== 0 && CPU_DIRECTORY.test(memory.knownString(address));
}
