/** Asks for a leadership transfer now and then, as an operator does before maintenance. */
import type { Env, NodeId } from '../../../src/index.ts';
import { writeChange } from '../admin.ts';
import { Caller } from '../caller.ts';
import type { Message, Reply } from '../messages.ts';

/** The lanes of a workload client count up from 0, without a limit. */
const LANE = -1;
/** For each client. */
const MEAN_INTERVAL_MS = 20_000;

export class LeaderMover {
  readonly #env: Env<Message>;
  readonly #caller: Caller;
  #dueMs: number;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#caller = new Caller(env, node, LANE);
    this.#dueMs = this.#nextMs();
  }

  #nextMs(): number {
    return this.#env.monotonic() + this.#env.random.exponential(MEAN_INTERVAL_MS);
  }

  /** Call before each operation. It gives up the previous request, whose node may be down. */
  poll(): void {
    this.cancel();
    if (this.#env.monotonic() < this.#dueMs) return;
    this.#dueMs = this.#nextMs();
    this.#caller.admin(
      'lead',
      writeChange({ node: this.#env.random.pick(this.#env.nodes), since: 0 }),
      () => {},
    );
  }

  onReply(from: NodeId, reply: Reply): void {
    this.#caller.onReply(from, reply);
  }

  cancel(): void {
    this.#caller.cancel();
  }
}
