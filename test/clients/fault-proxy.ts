/** A TCP proxy on loopback that injects one fault, at a chosen chunk of what the clients send. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/**
 * `lost-request` and `lost-reply` reset the connection. `late-request` holds the chunk until `release`.
 * `kill` calls `onFault` in place of passing on the reply.
 */
export type Fault = 'lost-request' | 'lost-reply' | 'late-request' | 'kill';

/** How long `release` leaves the server to act on a chunk to which it sends no reply. */
const SILENCE_MS = 300;

export class FaultProxy {
  port = 0;
  hasFired = false;
  /** The chunks of the connections that were opened since the last call of `arm`. */
  #chunkCount = 0;
  readonly #server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#relay(client));
  readonly #serverPort: number;
  readonly #sockets = new Set<Socket>();
  #armed: { fault: Fault; at: number; onFault(): void } | undefined;
  #release: (() => Promise<unknown>) | undefined;

  constructor(serverPort: number) {
    this.#serverPort = serverPort;
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.port = (this.#server.address() as AddressInfo).port;
  }

  arm(fault: Fault, at: number, onFault: () => void): void {
    this.#armed = { fault, at, onFault };
    this.hasFired = false;
    this.#chunkCount = 0;
  }

  /** Disarms the fault, and delivers a request that was held. */
  async release(): Promise<void> {
    this.#armed = undefined;
    await this.#release?.();
    this.#release = undefined;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #relay(client: Socket): void {
    const server = connect({ host: '127.0.0.1', port: this.#serverPort, noDelay: true });
    let onReply = (chunk: Buffer): unknown => client.write(chunk);
    let isHeld = false;
    // The last chunk of an earlier connection may still be on its way.
    const armed = this.#armed;
    for (const socket of [client, server]) {
      this.#sockets.add(socket);
      socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket));
    }
    server.on('data', (chunk) => onReply(chunk)).on('close', () => client.destroy());
    for (const event of ['end', 'close']) client.on(event, () => isHeld || server.end());
    client.on('data', (chunk) => {
      if (isHeld) return;
      if (armed === undefined || armed !== this.#armed || armed.at !== this.#chunkCount++)
        return void server.write(chunk);
      const fire = (): void => {
        this.hasFired = true;
        armed.onFault();
        if (!isHeld) client.resetAndDestroy();
      };
      if (armed.fault === 'lost-request') return fire();
      if (armed.fault !== 'late-request') {
        onReply = () => client.destroyed || (this.#armed === armed ? fire() : client.destroy());
        return void server.write(chunk);
      }
      isHeld = true;
      this.#release = () =>
        new Promise((resolve) => {
          onReply = resolve;
          setTimeout(resolve, SILENCE_MS);
          server.write(chunk);
        }).finally(() => server.end());
      fire();
    });
  }
}
