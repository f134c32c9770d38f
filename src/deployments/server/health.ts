/** Checks a server after recovery: it runs, accepts connections, passes its checks, and stays up. */

import type { NodeHealth } from '../../core/cluster.ts';
import { hookCheck, poll } from './readiness.ts';
import { STABLE_MS } from './restarts.ts';
import { StartError } from './start-error.ts';
import type { SupervisedNode } from './supervised-node.ts';
import { type ControlClock, sleep } from './timeout.ts';

export interface HealthOptions {
  readonly clock: ControlClock;
  /** When the last heal was complete. Earlier restarts may be the effect of faults. */
  readonly recoveredMs: number;
  /** The time for recovery is over, so a check that fails is not repeated. */
  readonly isFinal: boolean;
}

export async function healthOf(
  node: SupervisedNode,
  { clock, recoveredMs, isFinal }: HealthOptions,
): Promise<NodeHealth> {
  const { id, driver, restarts, lifeCycle } = node;
  const { port, ready, startTimeoutS, readyTimeoutS } = lifeCycle;
  let probe: NodeHealth['probe'] = ready ? 'ready' : port === undefined ? 'process' : 'port';
  let inconclusive: string | undefined;
  let hasBeenChecked = false;
  let checkedMs = 0;
  let pendingCount = 0;
  let pendingReadyCount = 0;
  const crashLoop = (): string => `keeps exiting and being restarted: ${restarts.lastReason}`;

  const finalProblem = (): string | undefined => {
    if (node.phase === 'exited') return `is not running: ${node.exitReason}`;
    if (restarts.isLooping(recoveredMs, clock.monotonicMs())) return crashLoop();
    if (node.phase === 'failed' && driver.state() === 'down') return startProblem(node);
    return undefined;
  };

  const check = async (): Promise<string | undefined> => {
    checkedMs = clock.monotonicMs();
    if (!restarts.isStable(checkedMs)) return crashLoop();
    hasBeenChecked = true;
    pendingCount++;
    return currentProblem().finally(() => pendingCount--);
  };

  const currentProblem = async (): Promise<string | undefined> => {
    if (node.phase === 'waiting') return `is not running: it starts after ${lifeCycle.after.join(', ')}`;
    if (driver.state() !== 'up') return 'is not running';
    if (port !== undefined && !(await driver.isListening()))
      return `does not accept connections on port ${port}`;
    const own = await driver.probe?.();
    if (own !== undefined && ready === undefined && own.probe !== 'process') probe = own.probe;
    inconclusive = own?.inconclusive;
    if (own?.problem !== undefined) return own.problem;
    if (ready === undefined) return undefined;
    pendingReadyCount++;
    const problem = await hookCheck('ready', ready).check();
    pendingReadyCount--;
    return problem && `is not ready: ${problem}`;
  };

  // An engine's backoff can outlast `STABLE_MS`, so a check may pass in the moment between two exits.
  const relapse = async (): Promise<string | undefined> => {
    const unprovenMs = STABLE_MS - (driver.msSinceRestart?.() ?? Infinity);
    if (unprovenMs <= 0) return undefined;
    await sleep(unprovenMs, clock);
    return restarts.hasExitedSince(checkedMs) ? crashLoop() : undefined;
  };

  const isRestarting = !restarts.isStable(clock.monotonicMs()) || node.phase === 'backoff';
  const timeoutS = readyTimeoutS + (isRestarting ? startTimeoutS + STABLE_MS / 1000 : 0);
  const isAbandoned = (): boolean =>
    (isFinal && hasBeenChecked && pendingCount === 0) || finalProblem() !== undefined;
  const silence = `did not respond to its check within ${timeoutS} s`;
  const { excusedMs } = driver;
  const expectedMs = ready && node.readyCallMs;
  const polled = await poll({ check, silence, timeoutS, clock, isAbandoned, excusedMs, expectedMs });
  // The target's own code or its client library may hang, so this message does not blame the node.
  const last =
    polled === silence && pendingReadyCount > 0
      ? `is not known to be ready: the target's ready() did not return within ${timeoutS} s`
      : polled;
  const problem = last ? (finalProblem() ?? last) : await relapse();
  return {
    node: id,
    probe,
    ...(problem !== undefined && { problem }),
    ...(inconclusive && { inconclusive }),
  };
}

/** Why its latest start failed, as a predicate: the caller puts the node's name in front. */
function startProblem({ error, driver: { slowStartAdvice } }: SupervisedNode): string {
  const { code, message } = error!;
  const problem = error instanceof StartError ? error.predicate : `did not start: ${message}`;
  return code === 'start-timeout' && slowStartAdvice ? `${problem}; ${slowStartAdvice}` : problem;
}
