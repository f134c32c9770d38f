/**
 * The client pool: the process behind each client thread, and its client. A process whose operation ended in
 * `info` is retired, because that operation may take effect at any time; its thread continues with the next
 * process number and a new client.
 */

import type { Client } from '../client.ts';
import type { Cluster } from '../cluster.ts';
import type { ThreadId } from '../context.ts';
import { assert } from '../errors.ts';
import type { OpExchange } from '../history/op.ts';
import type { NodeId } from '../node.ts';

export class ClientPool {
  readonly #cluster: Cluster;
  /** Process of each thread; shared with the context. */
  readonly #processes: number[];
  readonly #clients: (Client | undefined)[];

  constructor(cluster: Cluster, processes: number[]) {
    assert(cluster.nodes.length > 0, 'a cluster has nodes');
    this.#cluster = cluster;
    this.#processes = processes;
    this.#clients = processes.map(() => undefined);
  }

  /** The client of the thread's process, opened when it is first needed. */
  clientOf(thread: ThreadId): Client {
    let client = this.#clients[thread];
    if (client === undefined) {
      client = this.#cluster.client(this.#processes[thread]!, this.nodeOf(thread));
      this.#clients[thread] = client;
    }
    return client;
  }

  /** The node that the thread's clients are opened for. */
  nodeOf(thread: ThreadId): NodeId {
    const nodes = this.#cluster.clientNodes ?? this.#cluster.nodes;
    return nodes[thread % nodes.length]!;
  }

  servingNodeOf(thread: ThreadId): NodeId | undefined {
    return this.#clients[thread]?.servingNode;
  }

  shownExchanges(thread: ThreadId, value: unknown): readonly OpExchange[] | undefined {
    return this.#clients[thread]?.shownExchanges?.(value);
  }

  retire(thread: ThreadId): void {
    this.#close(thread);
    this.#processes[thread]! += this.#processes.length;
  }

  closeAll(): void {
    for (let thread = 0; thread < this.#clients.length; thread++) this.#close(thread);
  }

  #close(thread: ThreadId): void {
    const client = this.#clients[thread];
    this.#clients[thread] = undefined;
    try {
      client?.close();
    } catch {
      // The process is gone either way, and its operations are already in the history.
    }
  }
}
