/**
 * Brings a declared cluster from started nodes to an elected leader, before the load. Each function throws a
 * `BadInputError` with the response that did not fit, and returns early if it is abandoned.
 */
import { REJECTED_MS_MAX } from '../../clients/misfit.ts';
import { BadInputError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { ClusterSteps } from '../../target/cluster-declaration.ts';
import type { DeclaredCluster } from './declared-cluster.ts';
import type { LeaderProbe } from './leader-probe.ts';
import { type Polling, poll } from './readiness.ts';

/** The statuses and exit codes that blame the request or the command, and not the state of the cluster. */
const REJECTIONS: readonly unknown[] = [126, 127, 400, 401, 403, 404, 405];

interface Limits extends Pick<Polling, 'timeoutS' | 'clock' | 'isAbandoned'> {
  /** Describes the end of each node's log. The check of the client stores no logs. */
  lastLines(): readonly string[];
}

/** Resolves to what is wrong, if anything, and says whether the system has rejected the attempt. */
type Attempt = () => Promise<{ readonly problem: string; readonly isRejected: boolean } | undefined>;

export async function initialize(cluster: DeclaredCluster, limits: Limits): Promise<void> {
  const { init, join } = cluster.declaration;
  const [first, ...others] = cluster.members as [NodeId, ...NodeId[]];
  const runSteps = async (
    field: string,
    steps: ClusterSteps,
    node: NodeId,
    absent: NodeId[],
  ): Promise<void> => {
    const stop = new AbortController();
    const options = { stop: stop.signal, saved: new Map(), absent, defaultLeader: first };
    let from = 0;
    const attempt: Attempt = async () => {
      const failure = await cluster.run(field, steps, node, { ...options, from });
      from = failure?.index ?? from;
      return failure && { problem: failure.message, isRejected: REJECTIONS.includes(failure.status) };
    };
    await retry(attempt, `${field} did not finish on ${node}`, limits).finally(() => stop.abort());
  };
  if (init !== undefined) await runSteps('init', init, first, []);
  if (init !== undefined && join !== undefined)
    for (const [i, node] of others.entries()) await runSteps('join', join, node, others.slice(i));
}

export async function awaitLeader(probe: LeaderProbe, limits: Limits): Promise<void> {
  const findLeader: Attempt = async () => {
    const problem = probe.problem();
    if (problem === undefined) return undefined;
    return { problem, isRejected: probe.statuses.every((each) => REJECTIONS.includes(each)) };
  };
  await retry(findLeader, 'leader: no member has responded', limits);
}

async function retry(attempt: Attempt, silence: string, limits: Limits): Promise<void> {
  const { clock, timeoutS, isAbandoned } = limits;
  let rejectedSinceMs = Infinity;
  const isHopeless = (): boolean => clock.monotonicMs() - rejectedSinceMs >= REJECTED_MS_MAX;
  const check = async (): Promise<string | undefined> => {
    const failure = await attempt();
    rejectedSinceMs = failure?.isRejected ? Math.min(rejectedSinceMs, clock.monotonicMs()) : Infinity;
    return failure?.problem;
  };
  const problem = await poll({ ...limits, check, silence, isAbandoned: () => isAbandoned() || isHopeless() });
  if (problem === undefined || isAbandoned()) return;
  const wait = isHopeless() ? '' : ` within ${timeoutS} s (readyTimeoutS)`;
  throw new BadInputError(
    'bad-cluster',
    [`the cluster did not form${wait}; ${problem}`, ...limits.lastLines()].join('\n'),
  );
}
