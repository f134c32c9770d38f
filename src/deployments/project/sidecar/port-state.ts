/** Observes TCP ports from inside the network namespace of their service. Runs in the sidecar. */
import { get } from 'node:http';
import { readSockets } from '../../linux/network/sockets.ts';
import { type ControlClock, REAL_CLOCK } from '../../server/timeout.ts';
import type { PortQuery, PortState } from './protocol.ts';

const RESPONSE_MS_MAX = 5000;

/** Reads the socket table instead of connecting, because some servers fail on an empty connection. */
export async function portStates(queries: readonly PortQuery[]): Promise<PortState[]> {
  const { listeningPorts, loopbackPorts } = await readSockets();
  return Promise.all(
    queries.map(async ({ port, isHttp }) => {
      const isListening = listeningPorts.has(port);
      return {
        isListening,
        isLoopbackOnly: loopbackPorts.has(port),
        status: isListening && isHttp ? await httpStatus({ host: '127.0.0.1', port }) : null,
      };
    }),
  );
}

/** The status of `GET /`, or null without a response. The simulator passes its own `request` and `clock`. */
export function httpStatus(
  address: { readonly host: string; readonly port: number },
  request: typeof get = get,
  clock: ControlClock = REAL_CLOCK,
): Promise<number | null> {
  return new Promise((resolve) => {
    const sent = request({ ...address, agent: false, headers: { 'user-agent': 'faultline' } })
      .on('response', (response) => resolve(response.resume().statusCode ?? null))
      .on('error', () => resolve(null));
    const cancel = clock.after(RESPONSE_MS_MAX, () => sent.destroy());
    sent.on('close', () => {
      cancel();
      resolve(null);
    });
  });
}
