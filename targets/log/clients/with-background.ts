/** Runs a second client beside that of a workload, to use features for which no workload has an operation. */
import type { ClientProgram, Completion, Invocation, NodeId } from '../../../src/index.ts';

/** It leaves nothing in the history, so only assertions and invariants check it. */
export interface BackgroundClient<M> extends Pick<ClientProgram<M>, 'onMessage' | 'close'> {
  /** Sets the timer of its first action. */
  start(): void;
}

export class WithBackground<M> implements ClientProgram<M> {
  readonly background: BackgroundClient<M>;
  readonly #both: readonly [ClientProgram<M>, BackgroundClient<M>];
  #isStarted = false;

  constructor(client: ClientProgram<M>, background: BackgroundClient<M>) {
    this.background = background;
    this.#both = [client, background];
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    if (!this.#isStarted) this.background.start();
    this.#isStarted = true;
    this.#both[0].invoke(op, done);
  }

  onMessage(from: NodeId, message: M): void {
    for (const client of this.#both) client.onMessage(from, message);
  }

  close(): void {
    for (const client of this.#both) client.close();
  }
}
