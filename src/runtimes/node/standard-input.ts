/** The standard input of a command. Of the programs that a script starts, the latest to read it gets it. */
import type { Process } from '../../sim/process.ts';
import type { CommandInput } from '../program-runtime.ts';
import type { NodeProgram } from './program.ts';
import type { NodeRuntime } from './runtime.ts';

export class StandardInput implements CommandInput {
  readonly #runtime: NodeRuntime;
  readonly #process: Process;
  #reader: NodeProgram | undefined;
  #deferred = '';
  #hasFlushed = false;
  #isEnding = false;

  constructor(runtime: NodeRuntime, process: Process) {
    this.#runtime = runtime;
    this.#process = process;
  }

  readBy(pid: number): void {
    if (this.#reader?.pid === pid) return;
    this.#reader = this.#runtime.programOf(pid);
    if (this.#deferred !== '' || this.#isEnding) this.#flushSoon();
  }

  /** It waits for an event of its own if the script has not run yet, or is running now. */
  write(text: string): void {
    const isReady = this.#hasFlushed && this.#deferred === '' && this.#runtime.turns.current === null;
    if (isReady && this.#reader?.isAlive === true) {
      this.#reader.writeStdin(text);
      return;
    }
    if (this.#deferred === '') this.#flushSoon();
    this.#deferred += text;
  }

  end(): void {
    this.#isEnding = true;
    this.#flushSoon();
  }

  #flushSoon(): void {
    this.#runtime.world.begin(this.#process, () => {
      const [reader, text] = [this.#reader, this.#deferred];
      if (reader?.isAlive !== true) return;
      [this.#deferred, this.#hasFlushed] = ['', true];
      if (text !== '') reader.writeStdin(text);
      if (this.#isEnding) reader.writeStdin(null);
    });
  }
}
