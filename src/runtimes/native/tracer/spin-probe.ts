/**
 * Finds out whether a thread spins, as in `while (!isReady) {}`. No other thread runs meanwhile, so
 * such a loop passes through the same states for ever. The probe single-steps the thread, and leaves it at a
 * given distance from the smallest of those states. That point does not depend on when the probe began, so
 * the run replays.
 */
import { attempt, Errno } from '../../../sim/kernel/errno.ts';
import { SIG } from '../abi/constants.ts';
import { REGISTER } from './registers.ts';
import { PTRACE, STOP, type Tracee } from './tracee.ts';

/** A loop that counts in memory repeats its registers, but changes the parity flag within four rounds. */
const EQUAL_ROUNDS = 5;
/** A function's variables lie on both sides of the stack pointer. */
const STACK = { belowBytes: 128, bytes: 384 } as const;
/** The opcodes of a conditional jump, move or set, in hexadecimal, after an optional REX prefix. */
const TESTS_FLAGS = /^(4.)?(7|0f[489])/;
const OPCODE_BYTES = 3;
const WORD_BYTES = 8;
const FLOAT_REGISTER_BYTES = 512;
const SIGINFO = { bytes: 128, code: 8 } as const;
const TRAP_TRACE = 2;
/** The trap of a step out of a system call. */
const TRAP_BRKPT = 1;

/** A number is the status of a stop that the thread has reached meanwhile, such as a system call. */
export type ProbeResult = 'spins' | 'computes' | number;

export interface ProbeOptions {
  /** A longer loop is not recognized. */
  readonly instructionsMax: number;
  /** The thread stops this many instructions after the smallest state, modulo the length of its loop. */
  readonly offset: number;
}

/** The thread must be stopped outside a system call. */
export function probeForSpin(tracee: Tracee, options: ProbeOptions): ProbeResult {
  // If a step trapped with `SIGTRAP` blocked, the kernel would drop the program's handler.
  const mask = tracee.signalMask;
  tracee.signalMask = mask & ~(1n << BigInt(SIG.TRAP - 1));
  const result = findLoop(tracee, options);
  tracee.signalMask = mask;
  return result;
}

interface State {
  /** The general registers, without the flags. */
  readonly registers: string;
  /**
   * 0 unless the next instruction tests the flags. MongoDB's loops add to statistics in memory, which changes
   * the flags but decides nothing.
   */
  readonly testedFlags: number;
}

function findLoop(tracee: Tracee, { instructionsMax, offset }: ProbeOptions): ProbeResult {
  const states: State[] = [];
  // As in the Knuth-Morris-Pratt algorithm: how many states, up to each one, repeat the first states.
  const repeated: number[] = [];
  for (;;) {
    const state = nextState(tracee);
    if (typeof state === 'number') return state;
    let count = repeated.at(-1) ?? 0;
    while (count > 0 && states[count]!.registers !== state.registers) count = repeated[count - 1]!;
    if (states[count]?.registers === state.registers) count++;
    repeated.push(count);
    const period = states.push(state) - count;
    if (period > instructionsMax) return 'computes';
    if (states.length < EQUAL_ROUNDS * period) continue;
    if (states.some((each, i) => each.testedFlags !== states[i % period]!.testedFlags)) return 'computes';
    const round = states.slice(-period).map(({ registers }) => registers);
    return confirmLoop(tracee, round, offset);
  }
}

/** The thread is in the last state of `round`. */
function confirmLoop(tracee: Tracee, round: readonly string[], offset: number): ProbeResult {
  const before = localData(tracee);
  const result = follow(tracee, round);
  if (result !== 'spins') return result;
  if (!localData(tracee).equals(before)) return 'computes';
  return follow(tracee, round.slice(0, (smallestPosition(round) + 1 + offset) % round.length));
}

/** A function that the loop calls twice may have equal states. The states after them decide then. */
function smallestPosition(round: readonly string[]): number {
  const smallest = round.toSorted()[0];
  const from = (i: number): string => [...round.slice(i), ...round.slice(0, i)].join('');
  return [...round.keys()]
    .filter((i) => round[i] === smallest)
    .reduce((a, b) => (from(a) <= from(b) ? a : b));
}

function follow(tracee: Tracee, expectedRegisters: readonly string[]): ProbeResult {
  for (const expected of expectedRegisters) {
    const state = nextState(tracee);
    if (typeof state === 'number') return state;
    if (state.registers !== expected) return 'computes';
  }
  return 'spins';
}

/** Runs one instruction. A number is the status of a stop for another reason. */
function nextState(tracee: Tracee): State | number {
  const status = tracee.step(PTRACE.SINGLESTEP, 0, tracee.registers);
  // An interruption that came too late for the thread's previous stop arrives now.
  if (status === STOP.interrupted) return nextState(tracee);
  if (status !== STOP.trap) return status;
  const info = Buffer.allocUnsafe(SIGINFO.bytes);
  tracee.request(PTRACE.GETSIGINFO, 0, info);
  const code = info.readInt32LE(SIGINFO.code);
  return code === TRAP_TRACE || code === TRAP_BRKPT ? currentState(tracee) : status;
}

function currentState({ registers, memory }: Tracee): State {
  const code = attempt(() => memory.read(registers.get(REGISTER.rip), OPCODE_BYTES));
  const isTest = code instanceof Errno || TESTS_FLAGS.test(code.toString('hex'));
  const flagsAt = REGISTER.flags * WORD_BYTES;
  return {
    registers: Buffer.from(registers.bytes)
      .fill(0, flagsAt, flagsAt + WORD_BYTES)
      .toString('latin1'),
    testedFlags: isTest ? registers.get(REGISTER.flags) : 0,
  };
}

/** The other places in which a loop may keep its progress. */
function localData(tracee: Tracee): Buffer {
  const floats = Buffer.alloc(FLOAT_REGISTER_BYTES);
  tracee.request(PTRACE.GETFPREGS, 0, floats);
  const start = tracee.registers.get(REGISTER.rsp) - STACK.belowBytes;
  const stack = attempt(() => tracee.memory.read(start, STACK.bytes));
  return stack instanceof Errno ? floats : Buffer.concat([floats, stack]);
}
