/** The calls of the agent that injects the disk and clock faults of one service. */
import type { Capability } from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import type { AgentCalls, ClockChange } from '../../linux/protocol.ts';

/** In the agent's container. The service's volumes are `data/0`, `data/1` and so on. */
export const AGENT_DIRECTORY = '/node';
/** A link to the loop device of the service's disk. */
export const DEVICE_LINK: string = `${AGENT_DIRECTORY}/device`;
/** In both containers: libfaketime, its control file, and the programs `env` and `date`. */
export const CLOCK_DIRECTORY = '/faultline-clock';
export const CLOCK_LIBRARY: string = `${CLOCK_DIRECTORY}/libfaketime.so`;

export interface ServiceAgentSetup {
  readonly node: NodeId;
  /** Only those that the service allows. */
  readonly needs: readonly Capability[];
  readonly volumeCount: number;
}

type DiskCalls = Pick<
  AgentCalls,
  'watchFiles' | 'damage' | 'repair' | 'wipe' | 'fill' | 'free' | 'slow' | 'unslow' | 'sync'
>;

export interface ServiceAgentCalls extends DiskCalls {
  prepare(setup: ServiceAgentSetup): null;
  /** A slow disk runs at its usual speed between these two calls. */
  suspendStalls(): null;
  resumeStalls(): null;
  /** The service must be down. Returns the bytes lost; `DEVICE_LINK` then leads to another device. */
  cutPower(): number;
  /** The service has started. */
  onStart(): null;
  /** Returns whether the service has read a wrong time that no earlier call has reported. */
  changeClock(change: ClockChange): boolean;
  resetClock(): boolean;
  /** Whether any process has loaded libfaketime. */
  isPreloaded(): boolean;
  heal(): null;
}
