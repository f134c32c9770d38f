/** What the agents in the sidecars of a user's pods do for a run. */
import type { Faults } from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import type { InterceptedLinks } from '../../linux/links/intercepted-links.ts';
import type { PortQuery, PortState } from '../../project/sidecar/protocol.ts';
import type { CommandContainers } from '../../project/test-commands/command-runner.ts';
import type { FoundCommand } from '../../project/test-commands/find-commands.ts';

/**
 * Each new pod gets an agent and the network faults that are active, before its own containers start. A pod
 * may disappear at any time; a call for a node without a running pod then has no effect.
 */
export interface PodAgents {
  readonly faults: Required<Pick<Faults, 'net' | 'connections' | 'dns'>>;
  readonly commands: CommandContainers;
  /** See `NodeBackend`. */
  readonly links: InterceptedLinks | undefined;
  callees(): Promise<Map<NodeId, NodeId[]>>;
  /** Sends SIGKILL to the processes of the pod's own containers. Resolves to a main process's id, or null. */
  kill(node: NodeId): Promise<number | null>;
  /** Stops those processes until `resume`, or until the lease expires. */
  pause(node: NodeId): Promise<number | null>;
  resume(node: NodeId): Promise<number | null>;
  /** The test commands in the pod's containers, which must be running. */
  findCommands(node: NodeId): Promise<FoundCommand[]>;
  /** Resolves to undefined if the node has no pod. */
  portStates(node: NodeId, queries: readonly PortQuery[]): Promise<PortState[] | undefined>;
  /** Heals all network faults, and resumes all processes. */
  heal(): Promise<void>;
  /** Reports the rest of the assertion files, and ends the agents. Never throws. */
  close(): Promise<void>;
}
