/** The calls of the agent in a pod, and its files. Transport and lease are those of `linux/protocol.ts`. */
import type { DnsFailure } from '../../../core/cluster.ts';
import type { ShapeCounts } from '../../../core/faults/shape-counts.ts';
import type { Flow, Peers, ShapeRequest } from '../../linux/network/protocol.ts';
import type { SidecarCalls } from '../../project/sidecar/protocol.ts';

/** Where every container of the pod has the sidecar's volume. */
export const SHARED_DIRECTORY = '/faultline';
export const OUTPUT_DIRECTORY = `${SHARED_DIRECTORY}/output`;
/** In the sidecar. The agent writes its process id to it when the pod's own containers may start. */
export const READY_FILE = '/tmp/faultline-agent';
/** With this signal, the sidecar's main process notifies the agent that the kubelet is stopping the pod. */
export const STOP_SIGNAL = 'USR2';

/** The network faults that last until they are healed, and that a node's next pod must therefore get too. */
export interface LastingFaults {
  readonly cuts: readonly Flow[];
  readonly shapes: readonly ShapeRequest[];
  readonly responseResets: readonly Flow[];
  readonly dns: DnsFailure | null;
}

export const NO_FAULTS: LastingFaults = { cuts: [], shapes: [], responseResets: [], dns: null };

/** What those faults have done in a pod since they were last healed. */
export interface FaultCounts {
  readonly dropped: number;
  readonly shaped: ShapeCounts;
  readonly responsesReset: number;
  readonly lookupsFailed: number;
}

/** A file in the directory of a test template. */
export interface CommandFile {
  readonly container: string;
  readonly template: string;
  readonly command: string;
  readonly isExecutable: boolean;
}

export interface PodCalls extends SidecarCalls {
  setPeers(peers: Peers): null;
  /** Replaces the pod's lasting faults. Returns the counts that the next heal will no longer include. */
  adopt(faults: LastingFaults): FaultCounts;
  /** Lets the pod's own containers start. */
  release(): null;
  /** Returns when the kubelet has stopped the pod's own containers, after their last assertions. */
  lastCounts(): FaultCounts;
  /** Each returns the id of a container's main process, or null if it has had no effect. */
  kill(): number | null;
  pause(): number | null;
  resume(): number | null;
  /** `directory` has the templates. */
  commandFiles(directory: string): CommandFile[];
  /** The command that runs a shell in the container, whatever its image has. Null if it is not running. */
  shell(container: string): readonly string[] | null;
  /** Identifies the container's main process, so that a restart can be detected. Null if it has none. */
  incarnation(container: string): string | null;
  /** Kills the processes that have this marker in their environment, and their descendants. */
  killMarked(marker: string): null;
}
