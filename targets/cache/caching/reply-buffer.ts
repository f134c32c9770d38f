/** Batches the replies of one turn into one message per client. */
import { type NodeId, Writer } from '../../../src/index.ts';
import { type Reply, STATUS, tracedBytes, writeReply } from '../requests.ts';

/** The client and request that a reply goes to. */
export interface Requester {
  readonly client: NodeId;
  readonly id: number;
}

export interface ReadRequester extends Requester {
  /** The reply must report which load fetched the value. */
  readonly isTraced: boolean;
}

export class ReplyBuffer {
  readonly #writers = new Map<NodeId, Writer>();
  /** Writers for reuse. */
  readonly #spare: Writer[] = [];

  to(client: NodeId): Writer {
    let writer = this.#writers.get(client);
    if (writer === undefined) {
      writer = this.#spare.pop() ?? new Writer(1024);
      this.#writers.set(client, writer.clear());
    }
    return writer;
  }

  /** Replies without a value. */
  status({ client, id }: Requester, status: Reply['status']): void {
    writeReply({ id, status, value: null, replicas: 1 }, this.to(client));
  }

  /** Replies to a read. `load` is the id of the load that fetched the value. */
  value({ client, id, isTraced }: ReadRequester, value: Uint8Array | null, load: number): void {
    const body = isTraced ? tracedBytes({ load, value }) : value;
    writeReply({ id, status: STATUS.ok, value: body, replicas: 1 }, this.to(client));
  }

  flush(send: (client: NodeId, body: Uint8Array) => void): void {
    if (this.#writers.size === 0) return;
    for (const [client, writer] of this.#writers) {
      send(client, writer.bytesView());
      this.#spare.push(writer);
    }
    this.#writers.clear();
  }
}
