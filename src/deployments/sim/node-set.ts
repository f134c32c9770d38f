/** What differs between the nodes of a server target and the containers of a Compose project. */

import type { NodeView } from '../../core/context.ts';
import type { ExecProblem } from '../../core/install-advice.ts';
import type { NodeId } from '../../core/node.ts';
import type { NodeProgram } from '../../runtimes/node/program.ts';
import type { CommandIo, Launcher, ProgramExit, RunningCommand } from '../../runtimes/program-runtime.ts';
import type { Kernel } from '../../sim/kernel/kernel.ts';
import type { Process } from '../../sim/process.ts';
import type { ServerNode, ServerTarget } from '../../target/server-target.ts';
import type { ClusterSpec } from '../deployment.ts';
import type { StopRequest } from '../deploys/stops.ts';
import type { NodeVersions } from '../deploys/versions.ts';
import type { LifeCycle } from '../server/definition.ts';
import type { ExistingTests } from '../server/existing-tests.ts';
import type { NodeDriver } from '../server/supervised-node.ts';
import type { Supervisor } from '../server/supervisor.ts';
import type { ControlClock } from '../server/timeout.ts';
import type { LoadedRuntimes } from './runtimes.ts';

export interface SimNode {
  /** What invariants see of its program. */
  readonly exports?: unknown;
  readonly isNative: boolean;
  /** The node's own stop signal and grace period. */
  readonly stopDefaults?: StopRequest;
  readonly view?: Pick<NodeView, 'isSpared'>;
  /** Starts a new incarnation. */
  boot(): void;
  /** The problem behind its latest exit, if a script did not find a program. */
  exitProblem?(): ExecProblem | undefined;
  /** Signals its main program. If the node then exits, that is reported here and not as a crash. */
  requestStop(signal: string, onStopped: (exit: ProgramExit) => void): void;
  /** Runs a command natively, with the node's environment and directory. */
  exec(process: Process, words: readonly string[], io: CommandIo): RunningCommand;
}

export interface SimNodeEvents {
  onLog(text: string): void;
  /**
   * The node is about to end by itself. `isFailure`: by a signal, or with an exit code other than 0.
   * `isFinal`: no restart policy applies.
   */
  onExit(reason: string, isFailure: boolean, isFinal: boolean): void;
}

export interface NodeSetParts {
  readonly spec: ClusterSpec;
  readonly kernel: Kernel;
  readonly launcher: Launcher;
  readonly runtimes: LoadedRuntimes;
  readonly versions: NodeVersions;
  /** This program runs the target's clients and hooks, and the supervisor. */
  readonly control: NodeProgram;
  readonly clock: ControlClock;
  onLog(node: NodeId, text: string): void;
}

/** The asynchronous methods run as the control program. */
export interface NodeSet {
  /** The inputs of the run that the launcher has not seen, in the form of `Cluster.nativeFiles`. */
  readonly nativeFiles: readonly string[];
  /** Set if the load is the existing tests of a Compose project. */
  readonly tests?: ExistingTests | undefined;
  /** The target again, with functions that belong to the control program. */
  loadTarget(): Promise<ServerTarget>;
  create(target: ServerTarget, node: ServerNode, events: SimNodeEvents): SimNode;
  lifeCycleOf(target: ServerTarget, node: ServerNode): LifeCycle;
  /** `plain` boots the node and waits for its port. `isStarting` is false once a fault ends the start. */
  driverOf?(node: NodeId, plain: NodeDriver, isStarting: () => boolean): NodeDriver;
  /** The supervisor has started all nodes. Resolves when the load can begin. */
  untilSettled?(supervisor: Supervisor): Promise<void>;
}
