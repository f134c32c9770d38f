/** The general registers of a stopped thread, as `struct user_regs_struct`. */

/** Indices of 64-bit words. `call` is the system call that runs when the thread resumes, or -1. */
export const REGISTER = {
  rbp: 4,
  r10: 7,
  r9: 8,
  r8: 9,
  rax: 10,
  rcx: 11,
  rdx: 12,
  rsi: 13,
  rdi: 14,
  call: 15,
  rip: 16,
  flags: 18,
  rsp: 19,
  fsBase: 21,
} as const;

/** The indices of `rax`, `rcx`, `rdx`, `rbx`, `rsp`, `rbp`, `rsi`, `rdi` and `r8` to `r15`. */
export const BY_NUMBER: readonly number[] = [10, 11, 12, 5, 19, 4, 13, 14, 9, 8, 7, 6, 3, 2, 1, 0];

const ARGUMENTS = [REGISTER.rdi, REGISTER.rsi, REGISTER.rdx, REGISTER.r10, REGISTER.r8, REGISTER.r9] as const;
const BYTES = 216;
const WORD = 2 ** 32;

export class Registers {
  readonly bytes: Buffer = Buffer.alloc(BYTES);
  readonly #halves = new Int32Array(this.bytes.buffer, this.bytes.byteOffset, BYTES / 4);

  get(register: number): number {
    return this.#halves[2 * register + 1]! * WORD + (this.#halves[2 * register]! >>> 0);
  }

  set(register: number, value: number): void {
    this.#halves[2 * register] = value;
    this.#halves[2 * register + 1] = Math.floor(value / WORD);
  }

  /** A view, for values that a number cannot hold. */
  bytesOf(register: number): Buffer {
    return this.bytes.subarray(8 * register, 8 * register + 8);
  }

  argument(index: number): number {
    return this.get(ARGUMENTS[index]!);
  }

  setArguments(words: readonly number[]): void {
    for (let i = 0; i < ARGUMENTS.length; i++) this.set(ARGUMENTS[i]!, words[i] ?? 0);
  }

  /** The call that the thread has entered does not run, and returns this. */
  setResult(result: number): void {
    this.set(REGISTER.call, -1);
    this.set(REGISTER.rax, result);
  }

  copyFrom(other: Registers): void {
    this.#halves.set(other.#halves);
  }
}
