/** `O_ASYNC`: the owner of a pipe or a socket gets `SIGIO` when there is input. */
import { POLL, SENT_BY, SIG } from '../abi/constants.ts';
import type { Stream } from '../descriptions/stream.ts';
import type { Thread } from './thread.ts';

const INPUT = POLL.IN | POLL.HUP | POLL.ERR;
const ALL = new WeakMap<Stream, InputSignal>();

export class InputSignal {
  /** A process id; 0 for none. */
  owner = 0;
  readonly #stream: Stream;
  #unwatch: (() => void) | undefined;

  static of(stream: Stream): InputSignal {
    if (!ALL.has(stream)) ALL.set(stream, new InputSignal(stream));
    return ALL.get(stream)!;
  }

  private constructor(stream: Stream) {
    this.#stream = stream;
  }

  get isOn(): boolean {
    return this.#unwatch !== undefined;
  }

  turn(thread: Thread, isOn: boolean): void {
    this.#unwatch?.();
    this.#unwatch = isOn ? this.#stream.watch(() => this.#onChange(thread)) : undefined;
  }

  #onChange(thread: Thread): void {
    const { processes, clock, scheduler } = thread.process.machine;
    const owner = processes.get(this.owner);
    if (owner?.task.isAlive !== true || (this.#stream.events(thread) & INPUT) === 0) return;
    // In an event of its own, because a watcher runs inside the kernel.
    clock.wakeAt(clock.after(0), () =>
      scheduler.guarded(owner, () => owner.signals.send({ signal: SIG.IO, code: SENT_BY.KERNEL })),
    );
  }
}
