/** Everything that a node's machine needs to run an external server. Plain data, so that it can be sent. */
import type { NodeId } from '../../../core/node.ts';
import type { Address } from '../../../env/real/dialler.ts';
import type { HostSpec } from '../../../env/real/host-protocol.ts';
import type { ServerCommand } from '../../../target/server-target.ts';
import { type WorkingDirectory, workingDirectory } from '../../server/working-directory.ts';
import { MARKER_VARIABLE } from '../cleanup/resources.ts';
import type { User } from '../machine.ts';

/** The `listen.port` of a node that accepts no connections, such as a queue worker. */
export const NO_PORT = 0;
const PREPARE_TIMEOUT_MS_MIN = 40_000;

export interface ServerSpec {
  readonly id: NodeId;
  readonly dataDirectory: string;
  /** Where the programs write their assertions. Default: beside the data directory. */
  readonly assertionDirectory?: string;
  /** The node has started when this address accepts connections. */
  readonly listen: Address;
  readonly command: ServerCommand;
  /** The directory of the user's own files. A remote machine has it only if it was installed there. */
  readonly projectDirectory?: string;
  /** Which variables the programs inherit from the process that starts them. */
  readonly inherits: 'all' | 'needed-to-run';
  readonly startTimeoutMs: number;
  /** A UUID in the environment of the node's processes, by which its daemons are found. */
  readonly marker: string;
  /** The user that runs the server and owns its files. Default: the user that starts it. */
  readonly user?: User;
}

export function isServerSpec(spec: HostSpec | ServerSpec): spec is ServerSpec {
  return 'command' in spec;
}

/** The variables that the node's programs get in addition to those that they inherit. */
export function environmentOf({ command, marker }: ServerSpec): Record<string, string> {
  return { ...command.environment, [MARKER_VARIABLE]: marker };
}

export function workingDirectoryOf({ command, dataDirectory }: ServerSpec): WorkingDirectory {
  return workingDirectory(command, dataDirectory);
}

/** The timeout of each `prepare` command. */
export function prepareTimeoutMs({ startTimeoutMs }: ServerSpec): number {
  return Math.max(PREPARE_TIMEOUT_MS_MIN, startTimeoutMs);
}

/** The longest that a start can take, including preparation. */
export function startBudgetMs(spec: ServerSpec): number {
  return spec.startTimeoutMs + (spec.command.prepare?.length ?? 0) * prepareTimeoutMs(spec);
}
