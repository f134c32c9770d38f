/** The breakpoints of one program in all of its processes, each of which is given by its first thread. */
import { closeSync, openSync, writeSync } from 'node:fs';
import { attempt, Errno } from '../../../sim/kernel/errno.ts';
import { PAGE_BYTES } from '../abi/words.ts';
import { PTRACE, type Tracee } from '../tracer/tracee.ts';

const INT3 = 0xcc;
const WORD = Buffer.alloc(8);

/** Adjacent pages of code, with their breakpoints. Every offset is a distance from the entry point. */
interface Stretch {
  readonly offset: number;
  readonly code: Buffer;
}

interface Breakpoint {
  readonly original: number;
  readonly stretch: Stretch;
  /** The indices of the functions that start here; several if the linker has merged equal ones. */
  readonly functions: readonly number[];
}

export class ArmedProgram {
  /** For each process, the address of the entry point in its memory. */
  readonly entries = new Map<Tracee, number>();
  /** By offset. */
  readonly #breakpoints = new Map<number, Breakpoint>();
  readonly #stretches: Stretch[] = [];
  readonly #unreached: Set<number>;

  /** The code is read from `first`, which has not run yet. */
  constructor(offsets: readonly (readonly number[])[], unreached: Set<number>, first: Tracee, entry: number) {
    this.#unreached = unreached;
    const functions = new Map<number, number[]>();
    for (const index of unreached)
      for (const offset of offsets[index]!) functions.set(offset, [...(functions.get(offset) ?? []), index]);
    for (const group of neighbours(Float64Array.from(functions.keys()).sort())) {
      const start = group[0]!;
      const code = attempt(() => first.memory.read(entry + start, group.at(-1)! + 1 - start));
      if (code instanceof Errno) continue;
      const stretch = { offset: start, code };
      this.#stretches.push(stretch);
      for (const offset of group) {
        const original = code[offset - start]!;
        // A breakpoint of the program's own must reach the program.
        if (original === INT3) continue;
        this.#breakpoints.set(offset, { original, stretch, functions: functions.get(offset)! });
        code[offset - start] = INT3;
      }
    }
  }

  /** Call before the process runs. */
  arm(process: Tracee, entry: number): void {
    this.entries.set(process, entry);
    if (this.#breakpoints.size === 0 || overwrite(process, entry, this.#stretches)) return;
    for (const [offset, { original }] of this.#breakpoints) replace(process, entry + offset, original, INT3);
  }

  /** Removes it from every process, or each child of a forking server would hit it again. */
  hit(process: Tracee, address: number): boolean {
    const offset = address - this.entries.get(process)!;
    const breakpoint = this.#breakpoints.get(offset);
    if (breakpoint === undefined) return false;
    const { original, stretch, functions } = breakpoint;
    this.#breakpoints.delete(offset);
    stretch.code[offset - stretch.offset] = original;
    for (const index of functions) this.#unreached.delete(index);
    for (const [each, entry] of this.entries) replace(each, entry + offset, INT3, original);
    return true;
  }
}

/** Splits sorted offsets wherever a whole page fits between two, so that such a page is not copied. */
function* neighbours(sorted: Float64Array): Generator<Float64Array> {
  for (let start = 0, end = 1; end <= sorted.length; end++) {
    if (end < sorted.length && sorted[end]! - sorted[end - 1]! <= PAGE_BYTES) continue;
    yield sorted.subarray(start, end);
    start = end;
  }
}

/** Much faster than a request for each breakpoint. Returns false on a host that forbids overwriting. */
function overwrite({ id }: Tracee, entry: number, stretches: readonly Stretch[]): boolean {
  let fd: number | undefined;
  try {
    fd = openSync(`/proc/${id}/mem`, 'r+');
    for (const { offset, code } of stretches)
      if (writeSync(fd, code, 0, code.length, entry + offset) < code.length) return false;
    return true;
  } catch {
    return false;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** A byte that the program has changed meanwhile stays. */
function replace(process: Tracee, address: number, expected: number, byte: number): void {
  const inWord = address % WORD.length;
  if (process.request(PTRACE.PEEKTEXT, address - inWord, WORD) < 0 || WORD[inWord] !== expected) return;
  WORD[inWord] = byte;
  process.request(PTRACE.POKETEXT, address - inWord, WORD.readBigInt64LE());
}
