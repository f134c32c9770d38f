/** The calls of the agent in a sidecar. Transport and lease are those of `linux/protocol.ts`. */

import type { LinkCalls } from '../../linux/links/protocol.ts';
import type {
  Contact,
  EgressRules,
  NetworkCalls,
  NetworkSetup,
  SocketCalls,
} from '../../linux/network/protocol.ts';

export interface SidecarSetup {
  readonly outputDirectory: string;
  readonly network: NetworkSetup;
}

export interface PortQuery {
  readonly port: number;
  /** The port also gets the request `GET /`. */
  readonly isHttp: boolean;
}

export interface PortState {
  readonly isListening: boolean;
  /** The port is open only on a loopback address, where no other container can reach it. */
  readonly isLoopbackOnly?: boolean;
  /** The status of the HTTP response; null if there was none. */
  readonly status: number | null;
}

export interface SidecarCalls extends NetworkCalls, SocketCalls, LinkCalls {
  prepare(setup: SidecarSetup): null;
  /** From then on, the agent reports each connection to another address, and holds it for a decision. */
  filterEgress(rules: EgressRules): null;
  decideEgress(decision: { readonly contact: Contact; readonly isAllowed: boolean }): null;
  /** The incoming connections with data that the pod has not read. */
  unreadRequests(): number | null;
  portStates(queries: readonly PortQuery[]): PortState[];
  /** Drops all traffic, as a machine without power does. Returns false if it cannot. */
  powerOff(): boolean;
  powerOn(): null;
  /** Confirms a request for a quiet period. */
  reply(file: string): null;
  /** Creates the assertion file of a test command. */
  openOutput(file: string): null;
  /** Reports the rest of an assertion file whose writer has exited; of all files if null. */
  finishOutput(file: string | null): null;
}
