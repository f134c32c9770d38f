/**
 * Finds out which functions run, by replacing the first byte of each with a breakpoint that is removed at its
 * first hit. A hit takes no virtual time and is no system call, so the trace stays the same.
 */
import path from 'node:path';
import type { FunctionWatch } from '../../../core/function-watch.ts';
import { functionTable } from '../coverage/function-table.ts';
import { isOwnProgram } from '../coverage/own-program.ts';
import { REGISTER } from '../tracer/registers.ts';
import { PTRACE, type Tracee } from '../tracer/tracee.ts';
import type { GuestProcess } from './process.ts';
import type { Thread } from './thread.ts';

const INT3 = 0xcc;
const WORD = Buffer.alloc(8);

interface Breakpoint {
  readonly original: number;
  /** The indices of the functions that start here; several if the linker has merged equal ones. */
  readonly functions: number[];
}

/** The breakpoints of one program, in all processes that execute it. */
class ArmedProgram {
  /** For each process, the address of the entry point in its memory. */
  readonly entries = new Map<GuestProcess, number>();
  /** By distance from the entry point. */
  readonly #breakpoints = new Map<number, Breakpoint>();
  readonly #unreached: Set<number>;

  constructor(offsets: readonly (readonly number[])[], unreached: Set<number>, first: Tracee, entry: number) {
    this.#unreached = unreached;
    for (const index of unreached)
      for (const offset of offsets[index]!) {
        const original = peek(first, entry + offset);
        // A breakpoint of the program's own must reach the program.
        if (original === undefined || original === INT3) continue;
        if (!this.#breakpoints.has(offset)) this.#breakpoints.set(offset, { original, functions: [] });
        this.#breakpoints.get(offset)!.functions.push(index);
      }
  }

  arm(process: GuestProcess, entry: number): void {
    this.entries.set(process, entry);
    for (const [offset, { original }] of this.#breakpoints)
      replace(process.leader, entry + offset, original, INT3);
  }

  /** Removes it from every process, or each child of a forking server would hit it again. */
  hit(process: GuestProcess, address: number): boolean {
    const offset = address - this.entries.get(process)!;
    const breakpoint = this.#breakpoints.get(offset);
    if (breakpoint === undefined) return false;
    this.#breakpoints.delete(offset);
    for (const index of breakpoint.functions) this.#unreached.delete(index);
    for (const [{ leader }, entry] of this.entries)
      replace(leader, entry + offset, INT3, breakpoint.original);
    return true;
  }
}

export class Breakpoints {
  readonly #watch: FunctionWatch;
  readonly #projects: readonly string[];
  /** By path. */
  readonly #programs = new Map<string, ArmedProgram>();
  readonly #ofProcess = new Map<GuestProcess, ArmedProgram>();

  constructor(watch: FunctionWatch, projects: readonly string[]) {
    this.#watch = watch;
    this.#projects = projects;
  }

  /** Call before the first instruction of a new image. `given` is the path that the caller has used. */
  onExec(process: GuestProcess, given: string, entry: number): void {
    this.onEnd(process);
    const { image, leader, machine } = process;
    // The machine of the clients has no disk.
    if (machine.incarnation.machine.storage === null) return;
    const name = this.#programs.has(image.file) ? undefined : this.#watchedName(image.file, given);
    if (name !== undefined) {
      const { program, offsets } = functionTable(image.file);
      const unreached = this.#watch.unreachedOf({ ...program, name });
      this.#programs.set(image.file, new ArmedProgram(offsets, unreached, leader, entry));
    }
    const program = this.#programs.get(image.file);
    if (program === undefined) return;
    program.arm(process, entry);
    this.#ofProcess.set(process, program);
  }

  #watchedName(file: string, given: string): string | undefined {
    const { names } = this.#watch;
    if (names === undefined) return isOwnProgram(file, this.#projects) ? path.basename(given) : undefined;
    return names.find((name) => name === path.basename(given) || name === path.basename(file));
  }

  /** The child has the parent's breakpoints in its memory. */
  onFork(parent: GuestProcess, child: GuestProcess): void {
    const program = this.#ofProcess.get(parent);
    if (program === undefined) return;
    program.entries.set(child, program.entries.get(parent)!);
    this.#ofProcess.set(child, program);
  }

  onEnd(process: GuestProcess): void {
    this.#ofProcess.get(process)?.entries.delete(process);
    this.#ofProcess.delete(process);
  }

  /** The thread has stopped with `SIGTRAP`. Returns true if a breakpoint did that, and it can resume. */
  onTrap(thread: Thread): boolean {
    const { process, tracee } = thread;
    const address = tracee.registers.get(REGISTER.rip) - 1;
    if (this.#ofProcess.get(process)?.hit(process, address) !== true) return false;
    tracee.registers.set(REGISTER.rip, address);
    process.signals.onHiddenTrap(thread);
    return true;
  }
}

/** Reads the aligned word around the address into `WORD`, and returns the byte. */
function peek(tracee: Tracee, address: number): number | undefined {
  return tracee.request(PTRACE.PEEKTEXT, address - (address % 8), WORD) < 0 ? undefined : WORD[address % 8];
}

/** A byte that the program has changed meanwhile stays. */
function replace(tracee: Tracee, address: number, expected: number, byte: number): void {
  if (peek(tracee, address) !== expected) return;
  WORD[address % 8] = byte;
  tracee.request(PTRACE.POKETEXT, address - (address % 8), WORD.readBigInt64LE());
}
