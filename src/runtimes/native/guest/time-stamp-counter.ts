/** `rdtsc` and `rdtscp` fault in a guest. They read the virtual clock, as a CPU of 1 GHz would. */
import { attempt, Errno } from '../../../sim/kernel/errno.ts';
import { SIG } from '../abi/constants.ts';
import { REGISTER } from '../tracer/registers.ts';
import type { Thread } from './thread.ts';

const RDTSC = Buffer.of(0x0f, 0x31);
const RDTSCP = Buffer.of(0x0f, 0x01, 0xf9);

/** Returns false if the thread has stopped for another reason. */
export function emulateCounter(thread: Thread, signal: number, nowNs: number): boolean {
  if (signal !== SIG.SEGV) return false;
  const { registers, memory } = thread.tracee;
  const address = registers.get(REGISTER.rip);
  const code = attempt(() => memory.read(address, RDTSCP.length));
  if (code instanceof Errno) return false;
  const instruction = [RDTSC, RDTSCP].find((each) => each.equals(code.subarray(0, each.length)));
  if (instruction === undefined) return false;
  registers.set(REGISTER.rax, nowNs >>> 0);
  registers.set(REGISTER.rdx, Math.floor(nowNs / 2 ** 32));
  if (instruction === RDTSCP) registers.set(REGISTER.rcx, 0);
  registers.set(REGISTER.rip, address + instruction.length);
  thread.process.signals.onHiddenFault();
  return true;
}
