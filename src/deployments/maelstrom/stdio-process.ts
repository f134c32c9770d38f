/** One operating-system process of a Maelstrom node, with its pipes and its descendants. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ExitStatus } from '../../runtimes/maelstrom/node-bridge.ts';
import { MARKER_VARIABLE } from '../linux/cleanup/resources.ts';
import { afterPipesDrain } from '../linux/pipe-drain.ts';
import { openPipes, type Pipes } from '../linux/pipes.ts';
import { isTreeRunning, isTreeStopped, signalTree } from '../linux/process-tree.ts';

const SIGNAL_POLL_MS = 2;
const SIGNAL_POLLS_MAX = 2500;

export interface StdioOptions {
  readonly argv: readonly [string, ...string[]];
  readonly cwd: string;
  /** Inherited by all descendants, so that they can be found wherever they are re-parented. */
  readonly marker: string;
  onStdout(text: string): void;
  onStderr(text: string): void;
}

export class StdioProcess {
  /** Resolves to how it ended, once its output has been read. Rejects if it could not be started. */
  readonly ended: Promise<ExitStatus>;
  readonly #child: ChildProcess;
  readonly #pipes: Pipes;
  #unwritten = '';

  constructor({ argv: [program, ...args], cwd, marker, onStdout, onStderr }: StdioOptions) {
    const pipes = openPipes();
    const env = { ...process.env, [MARKER_VARIABLE]: marker };
    this.#pipes = pipes;
    // Writes fail once it has exited, which is reported anyway.
    pipes.stdin.on('error', () => {});
    pipes.stdout.setEncoding('utf8').on('data', onStdout);
    pipes.stderr.setEncoding('utf8').on('data', onStderr);
    const drained = Promise.all([once(pipes.stdout, 'close'), once(pipes.stderr, 'close')]);
    try {
      // Its own process group: Ctrl-C must reach only the control process, which stops the nodes.
      this.#child = spawn(program, args, { cwd, env, detached: true, stdio: [...pipes.childFds] });
    } catch (error) {
      this.#closePipes();
      throw error;
    } finally {
      for (const fd of pipes.childFds) closeSync(fd);
    }
    this.ended = this.#awaitEnd(drained).finally(() => this.#closePipes());
  }

  async #awaitEnd(drained: Promise<unknown>): Promise<ExitStatus> {
    const [code, signal] = await once(this.#child, 'exit');
    this.#killGroup();
    await Promise.race([drained, new Promise<void>((resolve) => afterPipesDrain(resolve))]);
    return { code, signal };
  }

  get pid(): number | null {
    return this.#child.pid ?? null;
  }

  /** What it has been sent and has not read yet. */
  get backlogBytes(): number {
    return this.#pipes.stdin.writableLength;
  }

  /** Everything written in one turn of the event loop takes one system call. */
  write(text: string): void {
    if (this.#unwritten === '') process.nextTick(() => this.#flush());
    this.#unwritten += text;
  }

  async kill(): Promise<void> {
    if (this.#isAlive) signalTree([this.pid!], 'SIGKILL');
    await this.ended.catch(() => {});
  }

  /** Resolves to whether the kernel confirms it. */
  async signal(signal: 'SIGSTOP' | 'SIGCONT'): Promise<boolean> {
    if (!this.#isAlive) return false;
    const roots = [this.pid!];
    signalTree(roots, signal);
    for (let i = 0; i < SIGNAL_POLLS_MAX && this.#isAlive; i++) {
      if (signal === 'SIGSTOP' ? isTreeStopped(roots) : isTreeRunning(roots)) return true;
      await sleep(SIGNAL_POLL_MS);
    }
    return false;
  }

  get #isAlive(): boolean {
    return this.pid !== null && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  #flush(): void {
    if (this.#pipes.stdin.writable) this.#pipes.stdin.write(this.#unwritten);
    this.#unwritten = '';
  }

  /** Ends the orphans of a wrapper script. */
  #killGroup(): void {
    try {
      process.kill(-this.pid!, 'SIGKILL');
    } catch {
      // The group is empty.
    }
  }

  #closePipes(): void {
    for (const pipe of [this.#pipes.stdin, this.#pipes.stdout, this.#pipes.stderr]) pipe.destroy();
  }
}
