/** Runs the world for as long as one command lasts, and connects the command to streams outside of it. */
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import { HangError } from '../../core/hang-error.ts';
import type { CommandEnd, NodeCommand, OutputStream } from '../../core/node-command.ts';
import type { CommandInput, CommandIo } from '../../runtimes/program-runtime.ts';
import type { Process } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import type { SimServer } from './server.ts';
import type { SimTime } from './time.ts';

const KILLED = { code: null, signal: 'SIGKILL' } as const;

export class ForegroundCommand {
  readonly #command: NodeCommand;
  readonly #world: SimWorld;
  readonly #time: SimTime;
  /** The streams may block, which must not happen within an event. */
  readonly #output: { readonly stream: OutputStream; readonly bytes: Uint8Array }[] = [];
  /** `sent`: the next piece of input, or its end, has yet to reach the command. */
  #input: 'idle' | 'wanted' | 'sent' = 'idle';
  #end: CommandEnd | undefined;
  #realMs = 0;

  constructor(command: NodeCommand, world: SimWorld, time: SimTime) {
    this.#command = command;
    this.#world = world;
    this.#time = time;
  }

  /** A command that has not ended by itself is left to the end of the run, which kills it. */
  async run(server: Pick<SimServer, 'exec'>, process: Process): Promise<CommandEnd> {
    const { input } = server.exec(process, this.#command.words, this.#io);
    this.#time.wakeAt(this.#world.nowNs + Math.round(this.#command.virtualLimitMs * 1e6), () => {
      this.#end ??= { ...KILLED, cause: 'virtual-limit' };
    });
    while (this.#end === undefined) {
      await this.#advance(process);
      if (!process.alive) this.#end ??= { ...KILLED, cause: 'node-ended' };
      await this.#writeOutput();
      if (this.#input === 'wanted' && this.#end === undefined) await this.#readInput(input!, process);
    }
    return this.#end;
  }

  get #io(): CommandIo {
    return {
      onStdout: () => {},
      onStderr: () => {},
      onOutputBytes: (stream, bytes) => void this.#output.push({ stream, bytes: Buffer.from(bytes) }),
      hasInput: true,
      onInputWanted: () => {
        if (this.#input === 'idle') this.#input = 'wanted';
      },
      onExecError: (code) => {
        const { node, words } = this.#command;
        const problem =
          code === 'ENOENT' ? `has no program "${words[0]}"` : `cannot execute "${words[0]}" (${code})`;
        throw new BadInputError('bad-option', `node ${node} ${problem}`);
      },
      onExit: ({ code, signal }) => {
        this.#end ??= { code, signal };
      },
    };
  }

  /** Runs the world until the command has ended or needs its streams. */
  async #advance(process: Process): Promise<void> {
    const startMs = performance.now();
    const isOverdue = (): boolean => this.#realMs + performance.now() - startMs >= this.#command.realLimitMs;
    const needsStreams = (): boolean => this.#output.length > 0 || this.#input === 'wanted';
    const isDue = (): boolean => this.#end !== undefined || !process.alive || needsStreams() || isOverdue();
    try {
      await this.#time.runUntil(isDue);
    } catch (error) {
      await this.#writeOutput();
      throw explained(error);
    }
    if (isOverdue()) this.#end ??= { ...KILLED, cause: 'real-limit' };
    this.#realMs += performance.now() - startMs;
  }

  async #writeOutput(): Promise<void> {
    for (const { stream, bytes } of this.#output.splice(0)) {
      const hasReader = await this.#command.streams.write(stream, bytes);
      if (!hasReader) this.#end ??= { code: null, signal: 'SIGPIPE', cause: 'reader-gone' };
    }
  }

  async #readInput(input: CommandInput, process: Process): Promise<void> {
    const bytes = await this.#command.streams.read();
    this.#input = 'sent';
    this.#world.begin(process, () => {
      if (bytes === null) input.end();
      else input.writeBytes!(bytes);
      this.#input = 'idle';
    });
  }
}

/** The run would take a standstill for a verdict on the servers, and the advice is meant for a test. */
function explained(error: unknown): unknown {
  if (!(error instanceof FaultlineError)) return error;
  const isStandstill = error instanceof HangError || error.code === 'livelock';
  if (!isStandstill && error.code !== 'not-simulated') return error;
  const reason = error.problem ?? error.message;
  return new BadInputError('not-simulated', `the command did not finish: ${reason}`, error);
}
