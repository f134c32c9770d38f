/**
 * Forwards a loopback port into the tunnel, for clients that are separate programs.
 *
 * A listener accepts before it knows whether the node would. So the first connection that the node refuses is
 * reset, which is safe because a reset is indefinite. The port then stays closed until the node accepts
 * again, and later connections are refused.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../../../env/real/dialler.ts';
import { isOpen } from '../../linux/server/process.ts';
import { abort } from './multiplexer.ts';

const PROBE_INTERVAL_MS = 20;
const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true } as const;

export interface PortForwardOptions {
  readonly from: Address;
  readonly to: Address;
  /** The port could not be opened again. */
  readonly onFailure: (error: unknown) => void;
}

export class PortForward {
  readonly #options: PortForwardOptions;
  readonly #server = createServer(SOCKET_OPTIONS, (client) => this.#forward(client));
  readonly #sockets = new Set<Socket>();
  #isClosed = false;

  constructor(options: PortForwardOptions) {
    this.#options = options;
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(this.#options.from), 'listening');
    if (this.#isClosed) this.#server.close();
  }

  close(): void {
    this.#isClosed = true;
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forward(client: Socket): void {
    const node = connect({ ...this.#options.to, ...SOCKET_OPTIONS });
    node.once('error', ({ code }: NodeJS.ErrnoException) => {
      if (code === 'ECONNREFUSED' && this.#server.listening) this.#refuse().catch(this.#options.onFailure);
    });
    this.#pipe(client, node);
    this.#pipe(node, client);
  }

  #pipe(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    from.on('close', () => this.#sockets.delete(from)).on('error', () => abort(to));
    from.pipe(to);
  }

  async #refuse(): Promise<void> {
    this.#server.close();
    while (!this.#isClosed && !(await isOpen(this.#options.to))) await sleep(PROBE_INTERVAL_MS);
    if (!this.#isClosed) await this.listen();
  }
}
