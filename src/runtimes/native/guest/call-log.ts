/** Writes each system call to the file that `FAULTLINE_SYSCALL_LOG` names. A debugger cannot attach. */
import { appendFileSync } from 'node:fs';
import { attempt, Errno } from '../../../sim/kernel/errno.ts';
import { NS_PER_S } from '../abi/constants.ts';
import { nameOfCall } from '../abi/system-calls.ts';
import type { Result } from './outcome.ts';
import type { Thread } from './thread.ts';

const ARGUMENTS_SHOWN = 4;
const ADDRESS_MIN = 0x10_000;
const TEXT = /^[ -~\n]{2,}$/;
const TEXT_CHARS_MAX = 80;

export class CallLog {
  readonly #file: string;

  static open(): CallLog | undefined {
    const file = process.env.FAULTLINE_SYSCALL_LOG ?? '';
    return file === '' ? undefined : new CallLog(file);
  }

  private constructor(file: string) {
    this.#file = file;
  }

  onCall(thread: Thread): void {
    const shown = Array.from({ length: ARGUMENTS_SHOWN }, (_, i) => {
      const value = thread.tracee.registers.argument(i);
      if (value < ADDRESS_MIN) return `${value}`;
      const text = attempt(() => thread.memory.string(value));
      const isText = typeof text === 'string' && TEXT.test(text);
      return isText ? JSON.stringify(text.slice(0, TEXT_CHARS_MAX)) : `0x${value.toString(16)}`;
    });
    this.#write(thread, `${nameOfCall(thread.call)}(${shown.join(', ')})`);
  }

  onResult(thread: Thread, result: Result): void {
    this.#write(thread, `${nameOfCall(thread.call)} = ${result instanceof Errno ? result.code : result}`);
  }

  #write({ process: { machine, name }, id }: Thread, text: string): void {
    const seconds = (machine.kernel.world.nowNs / NS_PER_S).toFixed(6);
    appendFileSync(this.#file, `${seconds} ${machine.name} ${name}[${id}] ${text}\n`);
  }
}
