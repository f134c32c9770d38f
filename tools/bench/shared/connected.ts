/** Connects to a local server that may still be starting. */
import { connect, type Socket } from 'node:net';

const TIMEOUT_MS = 10_000;
const POLL_MS = 50;

export async function connected(port: number): Promise<Socket> {
  const endMs = performance.now() + TIMEOUT_MS;
  for (;;) {
    const socket = connect({ host: '127.0.0.1', port });
    const isOpen = await new Promise<boolean>((resolve) => {
      socket.once('connect', () => resolve(true));
      socket.once('error', () => resolve(false));
    });
    if (isOpen) return socket;
    if (performance.now() > endMs) throw new Error(`nothing is listening on port ${port}`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
