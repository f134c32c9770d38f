/** The calls with which the control process has an agent intercept the connections of its node. */
import type { Capability, Link } from '../../../core/cluster.ts';
import type { ProtocolStep, StepFault, StepHit } from '../../../core/faults/protocol-step.ts';
import type { ProxyOutage } from '../../../core/faults/proxy-outage.ts';
import type { NodeId } from '../../../core/node.ts';
import type { Flow } from '../network/protocol.ts';

/** Only a deployment that gives each node a network namespace of the run's own may offer these. */
export const LINK_CAPABILITIES: readonly Capability[] = ['net.steps', 'net.proxy'];

/** A message that a fault has matched. The agent holds the message until it gets a `StepDecision`. */
export interface StepMatch {
  readonly matchId: number;
  readonly faultId: number;
  /** Only the control process has the run's clock, and sets the time. */
  readonly hit: StepHit;
}

export interface StepDecision {
  readonly matchId: number;
  /** After `skip`, the fault waits for another message. After `spent`, the match counts against `times`. */
  readonly verdict: 'inject' | 'skip' | 'spent';
}

export interface LinkReport {
  readonly matches: readonly StepMatch[];
  /** The steps that the agent has decoded so far, with handshakes. */
  readonly steps: readonly ProtocolStep[];
  /** The links on which the agent has seen traffic that it cannot decode. */
  readonly undecoded: readonly Required<Link>[];
}

export type TrafficEventDetail =
  | { readonly kind: 'connect'; readonly peer: NodeId; readonly port: number; readonly isAccepted: boolean }
  | { readonly kind: 'send'; readonly base64: string }
  | { readonly kind: 'receive'; readonly bytes: number }
  | { readonly kind: 'close'; readonly error?: string; readonly followsPeer?: true };

export type TrafficEvent = readonly [atMs: number, connection: number, isOpener: boolean, TrafficEventDetail];

/** All times are on the agent's monotonic clock. */
export interface TrafficBatch {
  readonly events: readonly TrafficEvent[];
  /** Agents on one kernel have the same value. */
  readonly clock: string;
  readonly nowMs: number;
  /** Set if the agent has stopped recording. */
  readonly cutOffMs?: number | undefined;
}

export interface LinkCalls {
  /**
   * Must precede the start of the node, because a connection is followed from its first packet. A pod that
   * passes to another node gets the call again, which ends its faults.
   */
  intercept(setup: { readonly node: NodeId; readonly decodes: boolean; readonly records?: boolean }): null;
  /** Responds at once to a match, and otherwise after a short wait. Null if the agent's pod has ended. */
  linkReport(): LinkReport | null;
  /** Returns the events since the previous call. Null if the agent's pod has ended. */
  takeTraffic(request: { readonly isLast: boolean }): TrafficBatch | null;
  clearSteps(): null;
  armStep(armed: { readonly faultId: number; readonly fault: StepFault }): null;
  /** Returns what the fault did besides, or null if the fault did not affect the connection. */
  decideStep(decision: StepDecision): Pick<StepHit, 'othersEnded'> | null;
  disarmSteps(): null;
  /** Returns the number of established connections that have ended. */
  failProxy(request: { readonly flows: readonly Flow[]; readonly outage: ProxyOutage }): number;
  /** Returns the number of connections that the outages have accepted. */
  healProxy(): number;
}
