/**
 * Waits until every Job has completed and the pod of every node is ready. Manifests have no start order, so
 * a container may exit until those that it needs are ready, and only the timeout ends the wait for it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { FaultlineError } from '../../../core/errors.ts';
import type { RunNamespace } from '../namespace.ts';
import { type Condition, jobOf } from '../objects.ts';
import { type ClusterMonitor, creationFailureOf } from './monitor.ts';
import type { PodLogs } from './pod-logs.ts';
import type { PodNode } from './pod-node.ts';
import { exitText, hasEnded, lastExitOf, ownStatusesOf } from './pod-state.ts';
import type { PodSlots } from './slots.ts';

const POLL_MS = 200;
/** Without a readiness probe, a container that is about to crash is ready until the kubelet notices that. */
const STABLE_MS = 1500;

export interface Startup {
  readonly namespace: RunNamespace;
  readonly nodes: readonly PodNode[];
  readonly slots: PodSlots;
  readonly jobs: readonly string[];
  readonly logs: PodLogs;
  readonly monitor: ClusterMonitor;
  readonly timeoutS: number;
  /** How the user raises `timeoutS`. */
  readonly timeoutName: string;
  /** A clock that stands still while the cluster pulls images and prepares pods. */
  chargedMs(): number;
  /** False while the run waits for the system to announce `antithesis_setup`. */
  isSetUp(): boolean;
  onPhase(doing: string): void;
  readonly signal: AbortSignal;
}

/** Throws a `FaultlineError` that names the pod and quotes its log, or else the reason of the signal. */
export async function untilReady(startup: Startup): Promise<void> {
  const { nodes, slots, timeoutS, chargedMs, isSetUp, signal } = startup;
  const endMs = chargedMs() + 1000 * timeoutS;
  let { jobs } = startup;
  let shown = '';
  for (let unreadyMs = performance.now(); ; await sleep(POLL_MS)) {
    signal.throwIfAborted();
    jobs = await stillRunning(jobs, startup);
    const pending = nodes.filter(({ isReady }) => !isReady);
    const awaited = [...pending.map(({ id }) => id), ...jobs].join(', ');
    if (awaited !== shown && awaited !== '') startup.onPhase(`starting the pods, waiting for ${awaited}`);
    shown = awaited;
    const ended = pending.find(({ id }) => slots.podsOf(id).some(hasEnded));
    if (ended !== undefined)
      throw new FaultlineError('node-died', `pod ${ended.id} ${await ended.problem()}`);
    if (pending.length > 0) unreadyMs = performance.now();
    else if (jobs.length === 0 && isSetUp()) {
      if (performance.now() - unreadyMs >= STABLE_MS) return;
      continue;
    }
    if (chargedMs() > endMs) throw await timeoutError(pending, jobs, startup);
  }
}

async function stillRunning(jobs: readonly string[], startup: Startup): Promise<string[]> {
  const { namespace } = startup;
  const running: string[] = [];
  for (const job of jobs) {
    const { status } = await namespace.api.get<{ status?: { conditions?: Condition[] } }>(
      namespace.path('Job', job),
    );
    const holding = status?.conditions?.filter((each) => each.status === 'True') ?? [];
    const failure = holding.find(({ type }) => type === 'Failed');
    if (failure !== undefined)
      throw new FaultlineError('node-died', await jobText(job, `has failed: ${failure.message}`, startup));
    if (!holding.some(({ type }) => type === 'Complete')) running.push(job);
  }
  return running;
}

async function jobText(job: string, what: string, { namespace, logs }: Startup): Promise<string> {
  const statuses = namespace.pods.all.filter((pod) => jobOf(pod) === job).flatMap(ownStatusesOf);
  const exit = statuses.map(lastExitOf).findLast((each) => each !== undefined && each.exitCode !== 0);
  return `the Job "${job}" ${what}${exit ? ` (${exitText(exit)})` : ''}; ${await logs.lastLines(job)}`;
}

async function timeoutError(
  pending: readonly PodNode[],
  jobs: readonly string[],
  startup: Startup,
): Promise<FaultlineError> {
  const { namespace, slots, monitor, timeoutS, timeoutName } = startup;
  await monitor.checkAtTimeout();
  const podless = jobs.filter((job) => !namespace.pods.all.some((pod) => jobOf(pod) === job));
  const failure = creationFailureOf(await namespace.events(), podless);
  if (failure !== undefined) return failure;
  // A node without a pod only waits for an earlier pod of its StatefulSet.
  const node = pending.find(({ id }) => slots.podsOf(id).length > 0) ?? pending[0];
  const reasons = [
    ...(node === undefined ? [] : [`pod ${node.id} ${(await node.problem()) ?? 'has only just got ready'}`]),
    ...(jobs.length === 0 ? [] : [await jobText(jobs[0]!, 'has not completed', startup)]),
  ];
  const reason = reasons.join('; ') || 'no pod has reported antithesis_setup';
  return new FaultlineError(
    'start-timeout',
    `the pods were not ready within ${timeoutS} s (${timeoutName}): ${reason}`,
  );
}
