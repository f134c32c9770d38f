/** Sends the clients' connections through a relay, which runs where it can reach the nodes. */
import { FaultlineError } from '../../../core/errors.ts';
import type { AgentStreams } from '../../linux/machine.ts';
import { inImage } from '../image.ts';
import { Multiplexer } from './multiplexer.ts';
import { Redirect, type Routes } from './redirect.ts';

/** The relay's program, in the node image. */
export const RELAY: string = inImage(new URL('./relay-process.ts', import.meta.url));

export interface ClientTunnel {
  close(): void;
}

export interface TunnelRequest {
  /** The standard streams of the relay. */
  readonly relay: AgentStreams;
  readonly routes: readonly string[] | Routes;
  /** The tunnel has broken. */
  readonly onFailure: (error: FaultlineError) => void;
}

export async function openClientTunnel({ relay, routes, onFailure }: TunnelRequest): Promise<ClientTunnel> {
  const { input, output, errors, ended } = relay;
  let lastError = '';
  errors.setEncoding('utf8').on('data', (text: string) => {
    lastError = /^\w*Error\b.*/m.exec(text)?.[0] ?? lastError;
  });
  const lost = ended.then((how) => {
    const message = `the tunnel to the containers is gone (${how})${lastError && `: ${lastError}`}`;
    return new FaultlineError('agent-lost', message);
  });
  const tunnel = new Multiplexer(output, input);
  const failure = await Promise.race([tunnel.ready, lost]);
  if (failure !== undefined) throw failure;
  const redirect = await Redirect.open(tunnel, routes);
  let isClosed = false;
  // Without the tunnel, the nodes would look unavailable, and the run would blame them.
  void lost.then((error) => isClosed || onFailure(error));
  return {
    close() {
      isClosed = true;
      redirect.close();
      tunnel.close();
      input.end();
    },
  };
}
