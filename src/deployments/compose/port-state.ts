/** Observes TCP ports from inside the network namespace of their service. Runs in the sidecar. */
import { get } from 'node:http';
import { readSockets } from '../linux/network/sockets.ts';
import type { PortQuery, PortState } from './sidecar-protocol.ts';

const RESPONSE_MS_MAX = 5000;

/** Reads the socket table instead of connecting, because some servers fail on an empty connection. */
export async function portStates(queries: readonly PortQuery[]): Promise<PortState[]> {
  const { listeningPorts } = await readSockets();
  return Promise.all(
    queries.map(async ({ port, isHttp }) => {
      const isListening = listeningPorts.has(port);
      return { isListening, status: isListening && isHttp ? await httpStatus(port) : null };
    }),
  );
}

function httpStatus(port: number): Promise<number | null> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(RESPONSE_MS_MAX);
    get({ host: '127.0.0.1', port, agent: false, signal, headers: { 'user-agent': 'faultline' } })
      .on('response', (response) => resolve(response.resume().statusCode ?? null))
      .on('error', () => resolve(null))
      .on('close', () => resolve(null));
  });
}
