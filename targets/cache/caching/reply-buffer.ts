/** Batches the replies of one turn into one message per client. */
import { type NodeId, Writer } from '../../../src/index.ts';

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

  flush(send: (client: NodeId, body: Uint8Array) => void): void {
    if (this.#writers.size === 0) return;
    for (const [client, writer] of this.#writers) {
      send(client, writer.bytesView());
      this.#spare.push(writer);
    }
    this.#writers.clear();
  }
}
