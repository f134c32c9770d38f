/** Wraps a simulated client, and shows its turns and completions to the invariant monitors. */

import type { Completion, Invocation } from '../../core/history/op.ts';
import type { NodeId } from '../../core/node.ts';
import type { ObservedClient } from '../../core/state-invariant.ts';
import type { InvariantChecker } from '../../sim/invariant-checker.ts';
import type { Handler, Process } from '../../sim/process.ts';
import type { ClientProgram } from '../../target/target.ts';

export class MonitoredClient<M> implements ClientProgram<M>, ObservedClient {
  readonly id: NodeId;
  readonly program: ClientProgram<M> & Handler;
  operation: Invocation | null = null;
  isClosed = false;
  readonly #process: Process;
  readonly #checker: InvariantChecker;

  constructor(program: ClientProgram<M>, process: Process, checker: InvariantChecker) {
    this.id = process.machine.id;
    this.program = program;
    this.#process = process;
    this.#checker = checker;
    process.afterTurn = () => checker.afterClientTurn(this);
  }

  get timerCount(): number {
    return this.#process.callbackCount;
  }

  get servingNode(): NodeId | undefined {
    return this.program.servingNode;
  }

  invoke(operation: Invocation, done: (completion: Completion) => void): void {
    this.operation = operation;
    this.program.invoke(operation, (completion) => {
      this.#checker.onCompletion(this, operation, completion);
      if (this.operation === operation) this.operation = null;
      done(completion);
    });
    // An indeterminate completion closes the client at once.
    if (!this.isClosed) this.#checker.afterClientTurn(this);
  }

  onMessage(from: NodeId, message: M): void {
    this.program.onMessage(from, message);
  }

  onTurnEnd(): void {
    this.program.onTurnEnd?.();
  }

  close(): void {
    this.program.close();
    this.isClosed = true;
    // The timers of a client that has thrown are gone already.
    if (this.#process.alive) this.#checker.afterClientTurn(this);
  }
}
