/**
 * Routes a query from a client through its node's admission control to the database on the first node, and
 * back. Each node has its own concurrency limit and circuit breaker.
 */
import type { Env, NodeId } from '../../../src/index.ts';
import type { CircuitBreaker } from '../../shared/circuit-breaker.ts';
import type { Message } from '../messages.ts';
import type { Admission } from './admission.ts';
import { Database } from './database.ts';
import type { Query, QueryResponse } from './query.ts';

interface PendingQuery {
  readonly client: NodeId;
  readonly id: number;
}

export interface QueriesOptions {
  readonly admission: Admission;
  /** Null without backpressure. */
  readonly breaker: CircuitBreaker | null;
  readonly incarnation: number;
}

export class Queries {
  readonly #env: Env<Message>;
  readonly #admission: Admission;
  readonly #breaker: CircuitBreaker | null;
  readonly #database: Database;
  /** Identifies this incarnation of the node. */
  readonly #incarnation: number;
  readonly #pending = new Map<number, PendingQuery>();
  #lastId: number;

  constructor(env: Env<Message>, { admission, breaker, incarnation }: QueriesOptions) {
    this.#env = env;
    this.#admission = admission;
    this.#breaker = breaker;
    this.#database = new Database(env);
    this.#incarnation = incarnation;
    this.#lastId = incarnation;
  }

  onQuery(client: NodeId, { id, priority, timeoutMs }: Query): void {
    const number = ++this.#lastId;
    const nowMs = this.#env.monotonic();
    if (this.#breaker?.permits === 0 || !this.#admission.admit(number, { priority, timeoutMs }, nowMs)) {
      this.#reply(client, { id, outcome: 'shed', incarnation: 0, served: 0 });
      return;
    }
    this.#breaker?.tryCall(nowMs);
    this.#pending.set(number, { client, id });
    this.#env.send(this.#env.nodes[0]!, { kind: 'work', id: number });
  }

  onWork(gate: NodeId, id: number): void {
    this.#database.work((served) =>
      this.#env.send(gate, { kind: 'worked', response: this.#responseOf(id, served) }),
    );
  }

  #responseOf(id: number, served: number | null): QueryResponse {
    if (served === null) return { id, outcome: 'failed', incarnation: 0, served: 0 };
    return { id, outcome: 'done', incarnation: this.#incarnation, served };
  }

  onWorked(response: QueryResponse): void {
    this.#admission.end(response.id, this.#env.monotonic());
    if (response.outcome === 'done') this.#breaker?.onSuccess();
    else this.#breaker?.onError();
    const pending = this.#pending.get(response.id);
    this.#pending.delete(response.id);
    if (pending !== undefined) this.#reply(pending.client, { ...response, id: pending.id });
  }

  #reply(client: NodeId, response: QueryResponse): void {
    this.#env.send(client, { kind: 'queried', response });
  }

  tick(): void {
    this.#breaker?.tick(this.#env.monotonic());
    for (const id of this.#admission.expire(this.#env.monotonic())) this.#pending.delete(id);
  }

  get status(): Readonly<Record<string, number>> {
    return {
      ...this.#admission.status,
      ...this.#database.status,
      pendingQueries: this.#pending.size,
      databaseBreakerState: this.#breaker?.metric ?? 0,
    };
  }
}
