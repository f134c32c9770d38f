/** The fault proxy of one link: a port that one node connects to in order to reach another. */
import { createServer, type Server, type Socket } from 'node:net';
import type { LinkShape } from '../../../core/cluster.ts';
import type { ShapeCounts } from '../../../core/faults/shape-counts.ts';
import type { Random } from '../../../core/random.ts';
import type { Address } from '../../../env/real/dialler.ts';
import { LinkState } from './link-state.ts';
import { Pipe } from './pipe.ts';

const LOOPBACK = '127.0.0.1';

export class LinkProxy {
  readonly state: LinkState;
  readonly #addressOfReceiver: () => Address | undefined;
  readonly #server: Server;
  readonly #pipes = new Set<Pipe>();

  /** `addressOfReceiver` is called for each connection, which is closed if the receiver is down. */
  constructor(addressOfReceiver: () => Address | undefined, random: Random) {
    this.#addressOfReceiver = addressOfReceiver;
    this.state = new LinkState(random);
    this.#server = createServer((sender) => this.#accept(sender));
    // The sender sees a connection that cannot be accepted (out of descriptors) as refused.
    this.#server.on('error', () => {});
  }

  listen(): Promise<Address> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(0, LOOPBACK, () => {
        const bound = this.#server.address();
        resolve({ host: LOOPBACK, port: typeof bound === 'object' && bound !== null ? bound.port : 0 });
      });
    });
  }

  cut(): void {
    if (this.state.cut) return;
    this.state.cut = true;
    this.state.dropped = 0;
    for (const pipe of this.#pipes) pipe.cut();
  }

  /** Returns the number of frames that the cut dropped. */
  mend(): number {
    if (!this.state.cut) return 0;
    this.state.cut = false;
    for (const pipe of [...this.#pipes]) pipe.mend();
    return this.state.dropped;
  }

  shape(shape: LinkShape): void {
    this.state.shape = shape;
  }

  unshape(): ShapeCounts {
    const { delayed, lost, doubled } = this.state;
    Object.assign(this.state, { shape: null, delayed: 0, lost: 0, doubled: 0 });
    for (const pipe of this.#pipes) pipe.flushNow();
    return { delayed, lost, doubled };
  }

  /** Returns the number of connections that were reset. */
  reset(): number {
    const pipes = [...this.#pipes];
    for (const pipe of pipes) pipe.reset();
    return pipes.length;
  }

  close(): Promise<void> {
    for (const pipe of [...this.#pipes]) pipe.destroy();
    return new Promise((resolve) => this.#server.close(() => resolve()));
  }

  #accept(sender: Socket): void {
    const address = this.state.cut ? undefined : this.#addressOfReceiver();
    if (address === undefined && !this.state.cut) {
      sender.on('error', () => {}).destroy();
      return;
    }
    const pipe = new Pipe(sender, address ?? null, this.state, () => this.#pipes.delete(pipe));
    this.#pipes.add(pipe);
  }
}
