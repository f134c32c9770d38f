/**
 * A client library with an embedded gate, for callers that cannot afford a round trip per request. It leases
 * permits for hot keys and decides those requests locally, and forwards the rest to the coordinator. It has
 * no fallback share of the limits, so requests are rejected while the coordinator is unreachable.
 */

import { BadInputError, type Env, type NodeId } from '../../../src/index.ts';
import { Timers } from '../../shared/timers.ts';
import { Gate, gateConfigOf, type OnDecision } from '../gate/gate.ts';
import type { Message } from '../messages.ts';
import { requestError } from '../requests.ts';
import { TICK_MS } from '../settings.ts';
import type { TakeOptions } from './limiter-client.ts';

export class LocalLimiter {
  readonly #env: Env<Message>;
  readonly #timers: Timers;
  readonly #gate: Gate;
  #node: number;
  /** The last node contacted knows of no coordinator. */
  #isLeaderless = false;
  #isClosed = false;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#timers = new Timers(env);
    this.#gate = new Gate(env, gateConfigOf(env));
    this.#node = env.nodes.indexOf(node);
    this.#gate.follow(node);
    this.#timers.after(TICK_MS, this.#tick);
  }

  /** Throws `BadInputError` if the request could never be granted. */
  take({ cost, claims }: TakeOptions, done: OnDecision): void {
    const reason = requestError({ cost, claims });
    if (reason !== null) throw new BadInputError('bad-argument', reason);
    this.#gate.takeValid({ id: 0, cost, claims, mayShare: false }, done);
    this.#gate.endTurn();
  }

  /** If the presumed coordinator does not respond, tries the next node, which may know the current one. */
  readonly #tick = (): void => {
    if (this.#isClosed) return;
    this.#timers.after(TICK_MS, this.#tick);
    this.#gate.tick();
    if (this.#gate.status.isAlone || this.#isLeaderless) this.#tryNextNode();
    this.#gate.endTurn();
  };

  #tryNextNode(): void {
    this.#isLeaderless = false;
    this.#node = (this.#node + 1) % this.#env.nodes.length;
    this.#gate.follow(this.#env.nodes[this.#node]!);
  }

  onMessage(from: NodeId, message: Message): void {
    this.#gate.onMessage(from, message);
    if (message.kind === 'not-leader') this.#isLeaderless = message.leader === '';
    this.#gate.endTurn();
  }

  close(): void {
    this.#timers.cancelAll();
    this.#gate.close();
    this.#isClosed = true;
  }
}
