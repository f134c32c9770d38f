/** Runs a command on a node of a running cluster, on any deployment. */
import type { NodeId } from './node.ts';

/** How a command on a node has ended. Each stream has whole lines, and at most its first MiB. */
export interface ExecResult {
  /** Null if the command was killed, or could not start because its node is down. */
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * The command gets the node's environment, working directory, user and network, and no shell. It dies with
 * the node, or when `stop` is aborted, and it waits while the node is paused. It also runs while the server
 * is down, except in a container of a Compose project. A program that does not exist has the exit code 127.
 */
export type NodeExec = (node: NodeId, argv: readonly string[], stop: AbortSignal) => Promise<ExecResult>;
