/** Test commands: executables in the system's own containers, scheduled by the prefix of their names. */
import type { NodeId } from './node.ts';

/** The name of the workload that runs them. */
export const TEST_COMMANDS = 'test-commands';

const KINDS = [
  'first',
  'parallel_driver',
  'serial_driver',
  'singleton_driver',
  'anytime',
  'eventually',
  'finally',
] as const;

/** The prefix of a command's name, without the last underscore. */
export type CommandKind = (typeof KINDS)[number];

/** A command of the run's template, and the node whose container has it. */
export interface TestCommand {
  readonly service: NodeId;
  /** The file name, such as `parallel_driver_order.sh`. */
  readonly command: string;
  /** Set if `command` is a team's existing tests. They may fail as `load`, and must pass as `final`. */
  readonly phase?: 'load' | 'final';
}

/** How one execution of a command ended. */
export interface CommandResult extends TestCommand {
  /** Null if faultline killed the command or its container. */
  readonly exitCode: number | null;
  /** The last lines that it printed, unless it succeeded. */
  readonly output?: readonly string[];
}

/** The result of the operations `setup` and `list-final`. */
export interface CommandListing {
  readonly template: string;
  /** The commands of the phase that follows. */
  readonly commands: readonly TestCommand[];
  readonly first?: CommandResult;
  /** `finally_` commands that do not run, because another command was killed. */
  readonly skipped?: readonly TestCommand[];
  /** The nodes to probe, in a project without test commands. */
  readonly services?: readonly NodeId[];
  /** With `services`: how long they may take to recover, if the target declares that. */
  readonly readyTimeoutS?: number;
}

/** The value of the operation `probe`. */
export interface ServiceProbe {
  readonly service: NodeId;
  /**
   * In the result. `listening`: it has no health check, but an open port. `running`: it has neither.
   * `finished`: it is a one-shot service.
   */
  readonly found?: 'healthy' | 'listening' | 'running' | 'finished';
  /** In the result: the open ports whose responses are not checked. */
  readonly tcpOnlyPorts?: readonly number[];
  /** The published ports that are open only on a loopback address. */
  readonly loopbackPorts?: readonly number[];
}

/** Undefined for a file that is not a test command, such as `helper_lib.sh`. */
export function commandKind(name: string): CommandKind | undefined {
  return KINDS.find((kind) => name.startsWith(`${kind}_`));
}
