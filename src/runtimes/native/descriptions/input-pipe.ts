/** The pipe behind a command's standard input. What does not fit waits here, as it would in a real parent. */
import { ByteQueue } from '../../../sim/kernel/net/byte-queue.ts';
import type { CommandInput } from '../../program-runtime.ts';
import { OPEN } from '../abi/constants.ts';
import { Pipe, PipeEnd } from './pipe.ts';

export class InputPipe implements CommandInput {
  readonly #conduit = new Pipe();
  readonly reader: PipeEnd = new PipeEnd(this.#conduit, OPEN.O_RDONLY);
  readonly #backlog = new ByteQueue();
  #isEnding = false;

  constructor() {
    this.#conduit.open('hasWriter');
    this.#conduit.departures.watch(() => this.#flush());
  }

  write(text: string): void {
    if (text !== '' && this.#conduit.hasReader) this.#backlog.push(Buffer.from(text));
    this.#flush();
  }

  end(): void {
    this.#isEnding = true;
    this.#flush();
  }

  #flush(): void {
    const [conduit, backlog] = [this.#conduit, this.#backlog];
    while (backlog.length > 0) {
      const count = conduit.write(backlog.peek(Math.min(backlog.length, conduit.capacity)));
      if (typeof count !== 'number') return;
      backlog.drop(count);
    }
    if (this.#isEnding && conduit.hasWriter) conduit.close('hasWriter');
  }
}
