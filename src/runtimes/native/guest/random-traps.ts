/**
 * `RDRAND` and `RDSEED` never fault, and few hosts can hide them from `CPUID`. So each one is replaced with a
 * breakpoint in the guest's private copy of its code, and gets its value from the seed.
 */
import { statSync } from 'node:fs';
import type { FileRange } from '../abi/elf.ts';
import {
  findRandomInstructions,
  type RandomInstruction,
  type RandomInstructions,
} from '../abi/random-instructions.ts';
import { hostRefuses } from '../tracer/host.ts';
import { BY_NUMBER, REGISTER } from '../tracer/registers.ts';
import { PTRACE, type Tracee } from '../tracer/tracee.ts';
import type { Thread } from './thread.ts';

const NOP = 0x90;
const INT3 = 0xcc;
const WORD = Buffer.alloc(8);
/** The instructions report success in the carry flag, and clear the other arithmetic flags. */
const FLAGS = { carry: 1, arithmetic: 0x8d5 } as const;
/** By the identity of a file, since a program may be rebuilt while this process lives. */
const FOUND = new Map<string, RandomInstructions>();

export interface CodeFile {
  /** As the guest knows it. */
  readonly name: string;
  readonly realPath: string;
  /** It is a copy of a simulated file, whose times say nothing about its content. */
  readonly isCopy: boolean;
}

/** Call before the first instruction of a program, whose entry point is at `entry`. */
export function trapInProgram(thread: Thread, file: CodeFile, entry: number): void {
  for (const each of instructionsToTrap(thread, file)) trap(thread, entry + each.fromEntry, each);
}

/** `mapped` is the part of the file that is now private code at `address`. */
export function trapInMapping(thread: Thread, file: CodeFile, mapped: FileRange, address: number): void {
  for (const each of instructionsToTrap(thread, file)) {
    const start = each.offset - mapped.offset;
    if (start >= 0 && start + each.length <= mapped.length) trap(thread, address + start, each);
  }
}

/** The thread has stopped with `SIGTRAP`. Returns true if such a breakpoint did that, and it can resume. */
export function emulateRandom(thread: Thread): boolean {
  const { process, tracee } = thread;
  const { registers } = tracee;
  const instruction = process.space.randomTraps.get(registers.get(REGISTER.rip));
  if (instruction === undefined) return false;
  const { register, resultBytes } = instruction;
  const destination = registers.bytesOf(BY_NUMBER[register]!);
  // A result of 32 bits clears the upper half of its register, and one of 16 bits does not.
  if (resultBytes === 4) destination.fill(0);
  process.machine.cpuEntropy.fill(destination.subarray(0, resultBytes));
  registers.set(REGISTER.flags, (registers.get(REGISTER.flags) & ~FLAGS.arithmetic) | FLAGS.carry);
  process.signals.onHiddenTrap(thread);
  return true;
}

function instructionsToTrap({ process: guest }: Thread, file: CodeFile): readonly RandomInstruction[] {
  const { certain, hasUncertain } = file.isCopy
    ? findRandomInstructions(file.realPath)
    : cached(file.realPath);
  // A program that verifies a checksum of its code in memory does not start with breakpoints.
  const isOff = process.env.FAULTLINE_TRAP_RDRAND === '0' && certain.length > 0;
  const why = isOff ? 'FAULTLINE_TRAP_RDRAND is 0' : 'nothing proves that these bytes are code';
  if (isOff || hasUncertain)
    guest.machine.shared.calls?.addHazard(
      guest,
      `has RDRAND or RDSEED in ${file.name}, not trapped because ${why}`,
    );
  return isOff ? [] : certain;
}

function cached(realPath: string): RandomInstructions {
  const { dev, ino, size, ctimeMs } = statSync(realPath);
  const key = `${dev} ${ino} ${size} ${ctimeMs}`;
  if (!FOUND.has(key)) FOUND.set(key, findRandomInstructions(realPath));
  return FOUND.get(key)!;
}

/** The breakpoint comes last, so the thread stops at the end, and coverage can use the first byte. */
function trap({ tracee, process }: Thread, address: number, instruction: RandomInstruction): void {
  const end = address + instruction.length;
  for (let at = address; at < end; at++) writeCode(tracee, at, at === end - 1 ? INT3 : NOP);
  process.space.randomTraps.set(end, instruction);
}

function writeCode(tracee: Tracee, address: number, byte: number): void {
  const inWord = address % WORD.length;
  let result = tracee.request(PTRACE.PEEKTEXT, address - inWord, WORD);
  WORD[inWord] = byte;
  if (result >= 0) result = tracee.request(PTRACE.POKETEXT, address - inWord, WORD.readBigInt64LE());
  if (result < 0) throw hostRefuses('ptrace', result);
}
