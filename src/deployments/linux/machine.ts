/** The machine of one node, as a deployment provides it: anything on which an agent can be started. */

import type { Readable, Writable } from 'node:stream';
import type { NodeId } from '../../core/node.ts';
import type { Address } from '../../env/real/dialler.ts';
import type { PrivateView } from '../user-files/private-view.ts';

/** The standard streams of a running agent. */
export interface AgentStreams {
  readonly input: Writable;
  readonly output: Readable;
  /** Its standard error. */
  readonly errors: Readable;
  /** Resolves to how it ended: `exit code 1`, `the connection was lost`. */
  readonly ended: Promise<string>;
}

/** A user on that machine. */
export interface User {
  readonly uid: number;
  readonly gid: number;
}

export interface Machine {
  readonly node: NodeId;
  /** The address at which other nodes reach it. */
  readonly host: string;
  /** Where clients reach the node. Default: `host`. */
  readonly clientAddress?: Address;
  /** The directory for the node's files on that machine. */
  readonly directory: string;
  /** Where that machine has the files of `install.from`. Default: the same path as on this machine. */
  readonly installFolder?: string | undefined;
  /** The user that runs the node's process. Default: the agent's user. */
  readonly user?: User;
  /** Set once the agent has started, if the machine is a container. */
  readonly containerId?: string | undefined;
  /**
   * Starts the agent; called once. On a machine that outlives the run it gets its own mount namespace
   * (`unshare --mount`), so that its mounts disappear with it.
   */
  startAgent(): Promise<AgentStreams>;
}

/** The machines of one run. */
export interface Machines {
  /** See `NodeBackend.fileView`. */
  readonly fileView?: PrivateView | undefined;
  readonly all: readonly Machine[];
  /** Where client programs reach the nodes, if not at the nodes' own addresses. */
  readonly programHosts?: ReadonlyMap<NodeId, string> | undefined;
  /** Removes what was created for the run. The agents have exited. */
  remove(): Promise<void>;
}
