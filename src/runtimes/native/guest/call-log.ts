/** Writes each system call to the file that `FAULTLINE_SYSCALL_LOG` names. A debugger cannot attach. */
import { appendFileSync } from 'node:fs';
import { NS_PER_S } from '../../../core/time.ts';
import { attempt, Errno } from '../../../sim/kernel/errno.ts';
import { nameOfCall } from '../abi/system-calls.ts';
import { readLong } from '../abi/words.ts';
import type { Span } from '../tracer/guest-memory.ts';
import type { Result } from './outcome.ts';
import type { Thread } from './thread.ts';

const ARGUMENTS_SHOWN = 4;
const ADDRESS_MIN = 0x10_000;
const TEXT_CHARS_MAX = 80;
const STANDARD_STREAMS: readonly number[] = [1, 2];

/** An argument that points to data. A buffer or a vector has its length in the next one. */
interface Payload {
  readonly at: number;
  readonly form: 'buffer' | 'vector' | 'message';
  /** The call fills it, so it is shown with the result. */
  readonly isOutput: boolean;
}

function each<T>(names: string, value: T): Record<string, T> {
  return Object.fromEntries(names.split(' ').map((name) => [name, value]));
}

const PAYLOADS: Readonly<Record<string, Payload>> = {
  ...each<Payload>('write pwrite64 sendto', { at: 1, form: 'buffer', isOutput: false }),
  ...each<Payload>('writev pwritev pwritev2', { at: 1, form: 'vector', isOutput: false }),
  ...each<Payload>('read pread64 recvfrom readlink', { at: 1, form: 'buffer', isOutput: true }),
  ...each<Payload>('readv preadv preadv2', { at: 1, form: 'vector', isOutput: true }),
  sendmsg: { at: 1, form: 'message', isOutput: false },
  recvmsg: { at: 1, form: 'message', isOutput: true },
  readlinkat: { at: 2, form: 'buffer', isOutput: true },
  getcwd: { at: 0, form: 'buffer', isOutput: true },
};

/** The arguments that are strings. Any other address may point to stale text. */
const STRINGS: Readonly<Record<string, readonly number[]>> = {
  ...each('open creat stat lstat statfs access readlink mkdir rmdir unlink truncate chdir execve mknod', [0]),
  ...each('chmod chown lchown utime utimes memfd_create listxattr llistxattr', [0]),
  ...each('openat openat2 newfstatat statx faccessat faccessat2 readlinkat mkdirat unlinkat mknodat', [1]),
  ...each('fchmodat fchmodat2 fchownat utimensat futimesat execveat inotify_add_watch', [1]),
  ...each('rename link symlink getxattr lgetxattr setxattr lsetxattr', [0, 1]),
  ...each('renameat renameat2 linkat', [1, 3]),
  symlinkat: [0, 2],
};

function spansOf({ tracee: { registers }, memory }: Thread, { at, form }: Payload): Span[] {
  const [address, length] = [registers.argument(at), registers.argument(at + 1)];
  if (form === 'buffer') return [{ address, length }];
  if (form === 'vector') return memory.spans(address, length | 0);
  const header = memory.read(address, 32);
  return memory.spans(readLong(header, 16), readLong(header, 24));
}

/** The first bytes of the data. Undefined if the guest's addresses are invalid. */
function dataOf(thread: Thread, payload: Payload, bytesMax: number): Buffer | undefined {
  const data = attempt(() => {
    let room = bytesMax;
    const spans = spansOf(thread, payload).map(({ address, length }) => {
      const shown = Math.max(0, Math.min(length, room));
      room -= shown;
      return { address, length: shown };
    });
    return thread.memory.gather(spans);
  });
  return data instanceof Errno ? undefined : data;
}

function quotedData(thread: Thread, payload: Payload, bytesMax: number): string | undefined {
  const data = dataOf(thread, payload, Math.min(bytesMax, TEXT_CHARS_MAX));
  return data && JSON.stringify(data.toString('latin1'));
}

/** The data that a call has written, and as `text` its paths or what it has printed. */
export function callInputs(thread: Thread, result: number): { data?: Buffer; text?: string } {
  const { tracee, memory } = thread;
  const name = nameOfCall(thread.call);
  const payload = PAYLOADS[name];
  const data = payload?.isOutput === false && result > 0 ? dataOf(thread, payload, result) : undefined;
  if (data !== undefined)
    return STANDARD_STREAMS.includes(tracee.registers.argument(0))
      ? { data, text: data.toString() }
      : { data };
  const paths = STRINGS[name]?.map((at) => attempt(() => memory.string(tracee.registers.argument(at))));
  return paths === undefined ? {} : { text: paths.filter((each) => typeof each === 'string').join(' ') };
}

function formatArgument(thread: Thread, name: string, index: number): string {
  const { tracee, memory } = thread;
  const value = tracee.registers.argument(index);
  if (value < ADDRESS_MIN) return `${value}`;
  const hex = `0x${value.toString(16)}`;
  const payload = PAYLOADS[name];
  if (payload?.at === index && !payload.isOutput) return quotedData(thread, payload, Infinity) ?? hex;
  if (STRINGS[name]?.includes(index) !== true) return hex;
  const text = attempt(() => memory.string(value));
  return text instanceof Errno ? hex : JSON.stringify(text);
}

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
    const name = nameOfCall(thread.call);
    const shown = Array.from({ length: ARGUMENTS_SHOWN }, (_, i) => formatArgument(thread, name, i));
    this.#write(thread, `${name}(${shown.join(', ')})`);
  }

  onResult(thread: Thread, result: Result): void {
    const name = nameOfCall(thread.call);
    const payload = PAYLOADS[name];
    const hasData = payload?.isOutput === true && typeof result === 'number' && result > 0;
    const data = hasData ? quotedData(thread, payload, result) : undefined;
    const value = result instanceof Errno ? result.code : result;
    this.#write(thread, `${name} = ${value}${data === undefined ? '' : ` ${data}`}`);
  }

  #write({ process: { machine, name }, id }: Thread, text: string): void {
    const seconds = (machine.kernel.world.nowNs / NS_PER_S).toFixed(6);
    appendFileSync(this.#file, `${seconds} ${machine.name} ${name}[${id}] ${text}\n`);
  }
}
