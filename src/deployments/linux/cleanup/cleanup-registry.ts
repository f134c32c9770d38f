/**
 * The cleanup registry: ensures that nothing a run creates outlives it, however the control process ends.
 * Every process and resource is reported to a watchdog process, which removes it when the control process
 * dies, and is written to `running.json`, from which `heal` removes it if the watchdog was killed too.
 */
import { assert, FaultlineError, messageOf } from '../../../core/errors.ts';
import type { ProcessRef } from '../proc.ts';
import { CleanupWatchdog } from './cleanup-watchdog-client.ts';
import { RunningList } from './leftovers.ts';
import { parseResource, type Resource } from './resources.ts';

export class CleanupRegistry {
  readonly #watchdog: CleanupWatchdog;
  readonly #running: RunningList;

  private constructor(watchdog: CleanupWatchdog, running: RunningList) {
    this.#watchdog = watchdog;
    this.#running = running;
  }

  static async start(runDir: string): Promise<CleanupRegistry> {
    const watchdog = await CleanupWatchdog.start();
    const running = new RunningList(runDir);
    try {
      running.open();
      const { ref } = watchdog;
      if (ref !== null) running.add('guardian', ref);
      return new CleanupRegistry(watchdog, running);
    } catch (error) {
      await watchdog.close();
      const message = `cannot write into the run directory ${runDir}: ${messageOf(error)}`;
      throw new FaultlineError('cannot-write', message, error);
    }
  }

  /** Registers a process that must not outlive the control process. */
  watch(name: string, process: ProcessRef): void {
    this.#watchdog.watch(process);
    this.#running.add(name, process);
  }

  forget(name: string, process: ProcessRef): void {
    this.#watchdog.forget(process.pid);
    this.#running.delete(name);
  }

  /** Registers a resource. Call it before creating the resource, so that no crash can leak it. */
  willMake(resource: Resource): void {
    assert(parseResource(resource, 'control') !== null, `heal would reject ${JSON.stringify(resource)}`);
    this.#running.addResource(resource);
    this.#watchdog.addResource(resource);
  }

  /** Call if the deployment could not remove its resources. The watchdog tries, and `heal` can try again. */
  abandon(): Promise<void> {
    return this.#watchdog.close();
  }

  /** Call after the deployment has removed its resources itself. */
  async close(): Promise<void> {
    this.#watchdog.forgetResources();
    await this.#watchdog.close();
    this.#running.remove();
  }
}
