/** The TCP traffic of a real run, as its agents saw it. It contains credentials, and is never stored. */
import type { ActionDetail, ProgramAction } from './program-action.ts';

/** A recording ends at either limit. A packet with data makes two events: it is sent, and it passes. */
export const TRAFFIC_EVENTS_MAX = 200_000;
export const TRAFFIC_BYTES_MAX = 32 * 1024 * 1024;

/** `receive` means that the agent has let the bytes pass. Whether a program has read them is not known. */
export type TrafficDetail = Extract<ActionDetail, { kind: 'connect' | 'send' | 'receive' | 'close' }>;

export type TrafficAction = ProgramAction & TrafficDetail;

export interface RecordedTraffic {
  /** In time order, on the run's clock. The start-up has negative times. */
  readonly actions: readonly TrafficAction[];
  /** Set if the recording ended before the run did. */
  readonly cutOffNs: number | undefined;
  /** How far a time may be from that of the history. */
  readonly clockErrorNs: number;
  /** All agents ran on one kernel, so the order of all actions is exact. */
  readonly hasOneClock: boolean;
  /** False if an agent was lost, or if connections were followed only where they arrived. */
  readonly hasAllSends: boolean;
}
