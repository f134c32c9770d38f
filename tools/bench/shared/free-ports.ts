/**
 * Loopback ports for another process to listen on. They must stay free until it does, so they lie below the
 * range from which the kernel picks ports, and each is reserved against other callers of this function.
 */
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

const HOST = '127.0.0.1';
/** Linux picks ephemeral ports from 32,768 on, and macOS from 49,152 on. */
const FIRST_PORT = 20_000;
const PORT_COUNT = 10_000;

/** The ports are reserved until this process exits. The search starts `offset` ports into the range. */
export async function freePorts(count: number, offset: number = randomInt(PORT_COUNT)): Promise<number[]> {
  const ports: number[] = [];
  for (let i = 0; i < PORT_COUNT && ports.length < count; i++) {
    const port = FIRST_PORT + ((offset + i) % PORT_COUNT);
    if ((await reserve(port)) && (await canListen(port))) ports.push(port);
  }
  if (ports.length < count) throw new Error(`only ${ports.length} of ${count} loopback ports are free`);
  return ports;
}

/** The UDP port of the same number serves as a lock across processes, and leaves the TCP port free. */
function reserve(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    socket.once('error', () => socket.close(() => resolve(false)));
    socket.bind({ port, address: HOST, exclusive: true }, () => resolve(true));
  });
}

function canListen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, HOST, () => server.close(() => resolve(true)));
  });
}
