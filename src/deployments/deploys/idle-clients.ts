/**
 * Waits until the clients have sent the requests that they were given. No fixed delay can ensure that on a
 * busy machine. But a client with a request to send has work to do, so it is enough to see each one idle.
 */
import { isWorking } from '../linux/proc.ts';
import { treeOf } from '../linux/process-tree.ts';
import { type ControlClock, REAL_CLOCK, sleep } from '../server/timeout.ts';

const POLL_MS = 1;
/** Clients that are saturated by the load are never idle. */
const IDLE_WAIT_MS_MAX = 2000;

export interface ClientActivity {
  readonly clock: ControlClock;
  /** The total time for which this process's event loop has had nothing to do. */
  loopIdleMs(): number;
  /** The processes of the client programs. */
  programs(): readonly number[];
  isWorking(pid: number): boolean;
}

export function realClientActivity(clientPids: readonly number[]): ClientActivity {
  return {
    clock: REAL_CLOCK,
    loopIdleMs: () => performance.eventLoopUtilization().idle,
    programs: () => (clientPids.length === 0 ? [] : treeOf(clientPids)),
    isWorking,
  };
}

/** Resolves to false if some client was not seen idle in time. */
export async function untilClientsIdle(activity: ClientActivity): Promise<boolean> {
  const { clock } = activity;
  const endMs = clock.monotonicMs() + IDLE_WAIT_MS_MAX;
  const until = async (holds: () => boolean): Promise<boolean> => {
    while (!holds()) {
      if (clock.monotonicMs() >= endMs) return false;
      await sleep(POLL_MS, clock);
    }
    return true;
  };
  const untilLoopIdle = (): Promise<boolean> => {
    const idleMs = activity.loopIdleMs();
    return until(() => activity.loopIdleMs() > idleMs);
  };
  if (!(await untilLoopIdle())) return false;
  let working = activity.programs();
  if (working.length === 0) return true;
  const haveRested = (): boolean => {
    working = working.filter((pid) => activity.isWorking(pid));
    return working.length === 0;
  };
  // The requests of client programs may pass through a tunnel in this process.
  return (await until(haveRested)) && untilLoopIdle();
}
