/** State invariants for servers. Monitors see what each node's script exports, and what it prints. */

import type { Completion, Invocation } from '../../core/history/op.ts';
import type { NodeId } from '../../core/node.ts';
import type { StateInvariants } from '../../core/state-invariant.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import type { LogEvent } from '../../env/env.ts';
import { InvariantChecker } from '../../sim/invariant-checker.ts';
import type { Machine } from '../../sim/process.ts';
import type { SimWorld, WorldObserver } from '../../sim/world.ts';

/** Their messages are byte streams, and all their clients share one process. */
const HOOKS = ['afterTurn', 'onLog', 'onCompletion', 'eventually', 'atEnd'] as const;

export interface ServerInvariantOptions {
  readonly invariants: StateInvariants<unknown>;
  readonly workload: string;
  /** Undefined while the node is down or its script is being evaluated. */
  exportsOf(node: NodeId): unknown;
  /** Runs a monitor apart from the program whose turn it is. */
  outside(fn: () => void): void;
}

export class ServerInvariants implements WorldObserver {
  readonly #outside: (fn: () => void) => void;
  readonly #checker: InvariantChecker;
  readonly #unobserved: Set<NodeId>;

  constructor(world: SimWorld, { invariants, workload, exportsOf, outside }: ServerInvariantOptions) {
    this.#outside = outside;
    this.#unobserved = new Set(world.nodes);
    const programOf = ({ id }: Machine): unknown => {
      const exports = exportsOf(id);
      if (exports !== undefined) this.#unobserved.delete(id);
      return exports;
    };
    this.#checker = new InvariantChecker(world, { invariants, workload, hooks: HOOKS, programOf });
  }

  afterTurn(machine: Machine): void {
    this.#checker.afterTurn(machine);
  }

  onLog(machine: Machine, event: LogEvent): void {
    this.#outside(() => this.#checker.onLog(machine, event));
  }

  onCompletion(id: NodeId, operation: Invocation, completion: Completion): void {
    const client = { id, operation, program: null, timerCount: 0, isClosed: false };
    this.#outside(() => this.#checker.onCompletion(client, operation, completion));
  }

  settle(done: () => void): void {
    this.#checker.settle(done);
  }

  get result(): CheckResult {
    const { result } = this.#checker;
    if (result.valid !== true || this.#unobserved.size === 0) return result;
    const summary =
      `not checked on ${[...this.#unobserved].join(', ')}, whose script never finished evaluating; ` +
      'move an endless top-level await into an async function; a native program has no invariants';
    return { ...result, valid: 'unknown', summary };
  }
}
