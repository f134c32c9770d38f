/**
 * Writes the page and the failures of a suite that is still running. A CI job that reaches its time limit may
 * be killed without a chance to write them, and its directory must be red all the same.
 */
import { type Context, quietContext } from '../context.ts';
import { type FinishRequest, finish } from './finish.ts';
import { hasEnded } from './suite-store.ts';

export class Checkpoints {
  readonly #request: () => Omit<FinishRequest, 'interrupted'>;
  readonly #context: Context;
  #last: Promise<unknown> = Promise.resolve();
  #isScheduled = false;
  #isInUse = false;

  constructor(request: () => Omit<FinishRequest, 'interrupted'>, { catalog }: Context) {
    this.#request = request;
    this.#context = { ...quietContext(), catalog };
  }

  /** Errors are ignored here: the suite writes the same files at its end, and reports them then. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#isInUse = true;
    this.#last = this.#last.then(() => this.#write()).catch(() => {});
  }

  /** Brings the files up to date, if they have been written before. */
  async refresh(): Promise<void> {
    if (this.#isInUse) this.schedule();
    await this.settled();
  }

  async settled(): Promise<void> {
    await this.#last;
  }

  async #write(): Promise<void> {
    this.#isScheduled = false;
    const request = this.#request();
    if (!hasEnded(request.store.dir)) await finish({ ...request, interrupted: true }, this.#context);
  }
}
