/**
 * What the start of manifests waits for: completed Jobs, and a ready pod for every node. Only Helm's hooks
 * have an order, so a container may exit until those that it needs are ready. Only the timeout ends that.
 */
import { FaultlineError } from '../../../core/errors.ts';
import type { StartupDriver } from '../../project/startup.ts';
import { REAL_CLOCK } from '../../server/timeout.ts';
import type { RunNamespace } from '../namespace.ts';
import { type Condition, jobOf } from '../objects.ts';
import type { Installation } from './install.ts';
import { type ClusterMonitor, creationFailureOf } from './monitor.ts';
import type { PodLogs } from './pod-logs.ts';
import type { PodNode } from './pod-node.ts';
import { exitText, hasEnded, lastExitOf, ownStatusesOf } from './pod-state.ts';
import type { PodSlots } from './slots.ts';

const POLL_MS = 200;
const PORT_POLL_MS = 250;
/** Without a readiness probe, a container that is about to crash is ready until the kubelet notices that. */
const STABLE_MS = 1500;

interface Startup extends Pick<StartupDriver, 'onReady'> {
  readonly namespace: RunNamespace;
  readonly nodes: readonly PodNode[];
  readonly slots: PodSlots;
  readonly jobs: readonly string[];
  readonly installation: Installation;
  readonly logs: PodLogs;
  readonly monitor: ClusterMonitor;
  showProgress(awaited: readonly string[]): void;
  readonly signal: AbortSignal;
}

/** The driver throws a `FaultlineError` that names the pod and quotes its log, or the signal's reason. */
export function podStartup(startup: Startup): StartupDriver {
  const { namespace, nodes, slots, installation, monitor, signal, onReady } = startup;
  let unfinished = startup.jobs;
  const createdJobs = (): string[] =>
    unfinished.filter((name) => installation.hasCreated({ kind: 'Job', name }));
  let unreadyMs = performance.now();
  return {
    nodes,
    signal,
    onReady,
    clock: REAL_CLOCK,
    pollMs: POLL_MS,
    portPollMs: PORT_POLL_MS,
    notReady: 'the pods were not ready',
    excusedMs: () => monitor.excusedMs,
    isStable: () => performance.now() - unreadyMs >= STABLE_MS,
    async pending() {
      signal.throwIfAborted();
      const completed = await completedAmong(createdJobs(), startup);
      unfinished = unfinished.filter((job) => !completed.includes(job));
      await installation.createWorkloads(unfinished);
      // Whatever has not been created yet is waiting for one of these Jobs.
      const jobs = createdJobs();
      const unready = nodes.filter(
        ({ id, isReady }) => !isReady && installation.hasCreated(slots.ownerOf(id)),
      );
      const awaited = [...unready.map(({ id }) => id), ...jobs];
      if (awaited.length === 0) return undefined;
      startup.showProgress(awaited);
      const ended = unready.find(({ id }) => slots.podsOf(id).some(hasEnded));
      if (ended !== undefined)
        throw new FaultlineError('node-died', `pod ${ended.id} ${await ended.problem()}`);
      if (unready.length > 0) unreadyMs = performance.now();
      return () => timeoutReason(unready, jobs, startup);
    },
    async checkAtTimeout() {
      await monitor.checkAtTimeout();
      const podless = createdJobs().filter((job) => !namespace.pods.all.some((pod) => jobOf(pod) === job));
      const failure = creationFailureOf(await namespace.events(), podless);
      if (failure !== undefined) throw failure;
    },
  };
}

async function completedAmong(jobs: readonly string[], startup: Startup): Promise<string[]> {
  const { namespace } = startup;
  const completed: string[] = [];
  for (const job of jobs) {
    const { status } = await namespace.api.get<{ status?: { conditions?: Condition[] } }>(
      namespace.path('Job', job),
    );
    const holding = status?.conditions?.filter((each) => each.status === 'True') ?? [];
    const failure = holding.find(({ type }) => type === 'Failed');
    if (failure !== undefined)
      throw new FaultlineError('node-died', await jobText(job, `has failed: ${failure.message}`, startup));
    if (holding.some(({ type }) => type === 'Complete')) completed.push(job);
  }
  return completed;
}

async function jobText(job: string, what: string, { namespace, logs }: Startup): Promise<string> {
  const statuses = namespace.pods.all.filter((pod) => jobOf(pod) === job).flatMap(ownStatusesOf);
  const exit = statuses.map(lastExitOf).findLast((each) => each !== undefined && each.exitCode !== 0);
  return `the Job "${job}" ${what}${exit ? ` (${exitText(exit)})` : ''}; ${await logs.lastLines(job)}`;
}

async function timeoutReason(
  unready: readonly PodNode[],
  jobs: readonly string[],
  startup: Startup,
): Promise<string> {
  // A node without a pod only waits for an earlier pod of its StatefulSet.
  const node = unready.find(({ id }) => startup.slots.podsOf(id).length > 0) ?? unready[0];
  const reasons = [
    ...(node === undefined ? [] : [`pod ${node.id} ${(await node.problem()) ?? 'has only just got ready'}`]),
    ...(jobs.length === 0 ? [] : [await jobText(jobs[0]!, 'has not completed', startup)]),
  ];
  return reasons.join('; ');
}
