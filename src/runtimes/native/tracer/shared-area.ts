/**
 * The memory that is mapped into every guest: the vDSO, a stub for injected calls, the clock, and room for
 * the arguments of injected calls. One thread runs at a time, so all guests share it.
 */
import { ftruncateSync } from 'node:fs';
import { fail } from '../../../sim/kernel/errno.ts';
import { MAP, PROT } from '../abi/constants.ts';
import { numberOfCall } from '../abi/system-calls.ts';
import { cString, longs } from '../abi/words.ts';
import { type Addon, vdsoImage } from './addon.ts';

/** vdso.c has the address of the clock too. */
export const AREA = { address: 0x6f00_0000_0000, stub: 0x3000, clock: 0x4000, bytes: 0x20_5000 } as const;
const SCRATCH = 0x5000;

const SYSCALL = [0x0f, 0x05] as const;
/** The filter allows the first call by its address. The second stops, with the result in `rdi`. */
const STUB = [
  ...SYSCALL,
  /* mov rdi, rax */ 0x48,
  0x89,
  0xc7,
  /* mov eax, 1000 */ 0xb8,
  0xe8,
  3,
  0,
  0,
  ...SYSCALL,
];
export const AFTER_INJECTED_CALL: number = AREA.address + AREA.stub + SYSCALL.length;

/** The indices of `clock`. A read advances the time by `readNs`. After `readsLeft`, the guest stops. */
export const CLOCK_PAGE = { monotonicNs: 0, wallOffsetNs: 1, epochS: 2, readNs: 3, readsLeft: 4 } as const;

/** A text, a buffer or a list of texts is copied to the guest, which gets its address. */
export type Argument = number | string | Uint8Array | readonly string[];

/** The path by which a guest opens a descriptor of this process. */
export function pathOfOwn(fd: number): string {
  return `/proc/${process.pid}/fd/${fd}`;
}

export class SharedArea {
  readonly path: string;
  readonly clock: Float64Array;
  readonly #bytes: Uint8Array;
  #used = SCRATCH;

  constructor(addon: Addon, fd: number) {
    ftruncateSync(fd, AREA.bytes);
    const access = PROT.READ | PROT.WRITE;
    const address = addon.systemCall(numberOfCall('mmap'), 0, AREA.bytes, access, MAP.SHARED, fd, 0);
    const memory = addon.view(address, AREA.bytes);
    this.path = pathOfOwn(fd);
    this.clock = new Float64Array(memory, AREA.clock, Object.keys(CLOCK_PAGE).length);
    this.#bytes = new Uint8Array(memory);
    this.#bytes.set(vdsoImage());
    this.#bytes.set(STUB, AREA.stub);
  }

  /** The words for one injected call. They are valid until the next. */
  place(all: readonly Argument[]): number[] {
    this.#used = SCRATCH;
    return all.map((each) => this.#wordOf(each));
  }

  #wordOf(argument: Argument): number {
    if (typeof argument === 'number') return argument;
    if (typeof argument === 'string') return this.#wordOf(cString(argument));
    if (!(argument instanceof Uint8Array))
      return this.#wordOf(longs(...argument.map((each) => this.#wordOf(each)), 0));
    const at = this.#used;
    this.#used += (argument.length + 7) & ~7;
    if (this.#used > AREA.bytes) fail('E2BIG');
    this.#bytes.set(argument, at);
    return AREA.address + at;
  }
}
