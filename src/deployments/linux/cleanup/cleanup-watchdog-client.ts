/**
 * The control process's connection to the watchdog (cleanup-watchdog.ts): starts it and reports what to clean
 * up.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { FaultlineError } from '../../../core/errors.ts';
import { WATCHDOG_PATH } from '../paths.ts';
import { type ProcessRef, refOf } from '../proc.ts';
import type { Resource } from './resources.ts';

export class CleanupWatchdog {
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.#ended = new Promise((resolve) => child.once('exit', () => resolve()));
    // Writes fail if the watchdog was killed; `running.json` covers that case.
    child.stdin!.on('error', () => {});
  }

  static async start(): Promise<CleanupWatchdog> {
    const child = spawn(process.execPath, [WATCHDOG_PATH], {
      detached: true,
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    await new Promise<void>((resolve, reject) => {
      child.once('spawn', resolve);
      child.once('error', (error) =>
        reject(
          new FaultlineError('cannot-spawn', `cannot start the cleanup watchdog: ${error.message}`, error),
        ),
      );
    });
    return new CleanupWatchdog(child);
  }

  /** The watchdog process, for `running.json`. */
  get ref(): ProcessRef | null {
    return refOf(this.#child.pid!);
  }

  watch(process: ProcessRef): void {
    this.#send(`+ ${process.pid} ${process.startTicks}`);
  }

  forget(pid: number): void {
    this.#send(`- ${pid}`);
  }

  addResource(resource: Resource): void {
    this.#send(`! ${JSON.stringify(resource)}`);
  }

  forgetResources(): void {
    this.#send('!');
  }

  /** Resolves when the watchdog has killed the processes that it still watches, and has exited. */
  close(): Promise<void> {
    this.#child.stdin!.end();
    return this.#ended;
  }

  #send(line: string): void {
    if (this.#child.stdin!.writable) this.#child.stdin!.write(`${line}\n`);
  }
}
