/** What the operator of a declared cluster needs from its deployment. */
import type { ProcessFaults } from '../../core/cluster.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Eventual } from '../../core/eventual.ts';
import type { NodeId } from '../../core/node.ts';
import type { ClusterSteps } from '../../target/cluster-declaration.ts';
import type { NodeVersions } from '../deploys/versions.ts';
import type { DeclaredCluster, RunOptions, StepFailure } from '../server/declared-cluster.ts';
import type { Supervisor } from '../server/supervisor.ts';
import type { ControlClock } from '../server/timeout.ts';

/** The delay before a failed step is repeated. Each command starts a process, so it is not short. */
export const RETRY_MS = 500;

export interface OperatorHost {
  readonly cluster: DeclaredCluster;
  readonly supervisor: Supervisor;
  readonly versions: NodeVersions;
  readonly clock: ControlClock;
  /** The time in which a healthy cluster must complete a change or a task. */
  readonly limitMs: number;
  /** The nodes that `--nemesis-targets` names, if any. */
  readonly selectedNodes: readonly NodeId[] | undefined;
  /** Acts on processes from the operator's code, which in the simulator is a program itself. */
  withProcesses<T>(act: (process: ProcessFaults) => T): T;
  /** Runs the operator's code for a nemesis. */
  eventually<T>(task: () => Promise<T>): Eventual<T>;
  onLog(text: string): void;
  /** A task or a membership change begins. The result, if any, is called at its end. */
  onWork?(work: string): (() => void) | undefined;
}

export interface TimedRun extends Omit<RunOptions, 'stop'> {
  readonly timeoutMs: number;
  /** The run has ended. */
  readonly closed: AbortSignal;
}

/** Runs the steps once, and ends the one in flight after the timeout. */
export async function runSteps(
  { cluster, clock }: OperatorHost,
  [field, steps]: readonly [field: string, steps: ClusterSteps | undefined],
  node: NodeId,
  { timeoutMs, closed, ...options }: TimedRun,
): Promise<StepFailure | undefined> {
  closed.throwIfAborted();
  const stop = new AbortController();
  const abort = (): void => stop.abort();
  const cancel = clock.after(timeoutMs, abort);
  closed.addEventListener('abort', abort);
  try {
    const failure = await cluster.run(field, steps, node, { ...options, stop: stop.signal });
    if (failure === undefined || !stop.signal.aborted) return failure;
    return { ...failure, message: `${failure.message} (stopped after ${timeoutMs / 1000} s)` };
  } finally {
    cancel();
    closed.removeEventListener('abort', abort);
  }
}

/** The members that faults may hit, last first: the first member tends to be the one that is special. */
export function rehearsalNodes({ cluster: { members }, selectedNodes }: OperatorHost): NodeId[] {
  const selected = members.filter((id) => selectedNodes?.includes(id) ?? true);
  return selected.reverse();
}

export function rehearsalError({ limitMs }: OperatorHost, what: string, problem: string): BadInputError {
  const when = `within ${limitMs / 1000} s (readyTimeoutS), before the load and without any fault`;
  return new BadInputError('bad-cluster', `${what} did not succeed ${when}: ${problem}`);
}
