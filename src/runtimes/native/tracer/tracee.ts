/** One real thread under ptrace. It is stopped whenever other code runs. */
import { errnoNumber } from '../../../sim/kernel/errno.ts';
import { SIGSET_BYTES } from '../abi/constants.ts';
import { numberOfCall } from '../abi/system-calls.ts';
import type { Word } from './addon.ts';
import { GuestMemory } from './guest-memory.ts';
import type { TracerHost } from './host.ts';
import { REGISTER, Registers } from './registers.ts';
import { AREA, type Argument } from './shared-area.ts';

export const PTRACE = {
  PEEKTEXT: 1,
  POKETEXT: 4,
  CONT: 7,
  SINGLESTEP: 9,
  GETFPREGS: 14,
  SYSCALL: 24,
  SETOPTIONS: 0x4200,
  GETSIGINFO: 0x4202,
  SETSIGINFO: 0x4203,
  GETSIGMASK: 0x420a,
  SETSIGMASK: 0x420b,
} as const;

/** Wait statuses. */
export const STOP = {
  call: 0x7_057f,
  exec: 0x4_057f,
  entryOrExit: 0x857f,
  trap: 0x57f,
  interrupted: 0x137f,
} as const;

const INTERRUPTED = -errnoNumber('EINTR');
const PTRACE_CALL = numberOfCall('ptrace');

export function hasEnded(status: number): boolean {
  return status < 0 || (status & 0xff) !== 0x7f;
}

/** Of a stop before the delivery of a signal. */
export function signalOf(status: number): number {
  return (status >> 8) & 0xff;
}

export class Tracee {
  readonly host: TracerHost;
  /** The real thread id. */
  readonly id: number;
  readonly memory: GuestMemory;
  /** What the thread resumes with. */
  readonly registers = new Registers();
  readonly #registersAddress: number;
  readonly #spare = new Registers();
  readonly #word = Buffer.alloc(8);

  constructor(host: TracerHost, id: number) {
    this.host = host;
    this.id = id;
    this.memory = new GuestMemory(host.addon, id);
    this.#registersAddress = host.addon.addressOf(this.registers.bytes);
  }

  request(request: number, address: Word, data: Word): number {
    return this.host.addon.systemCall(PTRACE_CALL, request, this.id, address, data);
  }

  get signalMask(): bigint {
    this.request(PTRACE.GETSIGMASK, SIGSET_BYTES, this.#word);
    return this.#word.readBigUInt64LE();
  }

  set signalMask(mask: bigint) {
    this.#word.writeBigUInt64LE(mask);
    this.request(PTRACE.SETSIGMASK, SIGSET_BYTES, this.#word);
  }

  /** Runs the thread to its next stop, and returns the status. `onTick` is called while that takes long. */
  resume(signal: number, onTick: () => void): number {
    return this.#step(PTRACE.CONT, signal, this.#registersAddress, onTick);
  }

  /** A `request` of 0 only waits. */
  step(request: number, signal: number, { bytes }: Registers): number {
    return this.#step(request, signal, bytes);
  }

  #step(request: number, signal: number, bytes: Word, onTick?: () => void): number {
    const { addon } = this.host;
    let status = addon.step(this.id, request, signal, request === 0 ? 0 : bytes, bytes);
    while (status === INTERRUPTED) {
      onTick?.();
      status = addon.step(this.id, 0, 0, 0, bytes);
    }
    return status;
  }

  /** Waits for the first stop of a new thread. */
  wait(): number {
    return this.step(0, 0, this.registers);
  }

  /** Waits for the end of a killed thread. */
  reap(): void {
    while (!hasEnded(this.wait()));
  }

  /** Makes a real call in the guest. Returns undefined if that has replaced or ended the thread. */
  inject(name: string, ...args: readonly Argument[]): number | undefined {
    const spare = this.prepared(AREA.address + AREA.stub, name, this.host.area.place(args));
    for (;;) {
      const status = this.step(PTRACE.CONT, 0, spare);
      if (status === STOP.call) return spare.get(REGISTER.rdi);
      if (status === STOP.exec || hasEnded(status)) return undefined;
    }
  }

  /** After an injected `execve`: runs to the end of that call, and takes the registers of the new image. */
  finishExec(): void {
    this.registers.copyFrom(this.#spare);
    this.step(PTRACE.SYSCALL, 0, this.registers);
  }

  /** Registers with which the `syscall` instruction at `address` makes this call. */
  prepared(address: number, name: string, words: readonly number[]): Registers {
    const spare = this.#spare;
    spare.copyFrom(this.registers);
    spare.setResult(numberOfCall(name));
    spare.set(REGISTER.rip, address);
    spare.setArguments(words);
    return spare;
  }
}
