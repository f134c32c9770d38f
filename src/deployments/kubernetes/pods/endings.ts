/** Records how long each deleted pod took to end, and how it ended, for the evidence of a fault. */
import type { Effect } from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import type { Pod } from '../objects.ts';
import { exitText, graceSOf, isTerminating, lastingStatusesOf, podLabel, runningIdsOf } from './pod-state.ts';
import type { PodSlots } from './slots.ts';

const SIGKILL_EXIT = 137;
/** Kubernetes records times and grace periods in whole seconds. */
const ROUNDING_MS = 1000;
const OVERDUE = 'SIGKILL after the grace period';

interface Ending {
  readonly sinceMs: number;
  /** By the cluster's clock. */
  readonly deletedAtMs: number;
  readonly graceMs: number;
  /** Set once its containers have ended. */
  tookMs?: number;
  /** The pod's latest state. */
  pod: Pod;
  isGone: boolean;
}

export class PodEndings {
  /** By uid. */
  readonly #endings = new Map<string | undefined, Ending>();

  constructor(slots: Pick<PodSlots, 'onChange'>, nowMs: () => number = () => performance.now()) {
    slots.onChange((_node, pod, isDeleted) => {
      if (!isDeleted && !isTerminating(pod)) return;
      const { uid } = pod.metadata;
      const graceMs = 1000 * graceSOf(pod);
      const deletedAtMs = Date.parse(pod.metadata.deletionTimestamp ?? '') - graceMs;
      const ending = this.#endings.get(uid) ?? { sinceMs: nowMs(), deletedAtMs, graceMs };
      const next: Ending = { ...ending, pod, isGone: isDeleted };
      if (isDeleted || runningIdsOf(pod).length === 0)
        next.tookMs ??= Math.min(nowMs() - next.sinceMs, reportedMsMax(next));
      this.#endings.set(uid, next);
    });
  }

  isGone({ metadata }: Pod): boolean {
    return this.#endings.get(metadata.uid)?.isGone === true;
  }

  /** Counts those of the pods that are gone. */
  effectOf(pods: ReadonlyMap<NodeId, Pod>): Effect {
    const gone = [...pods].flatMap(([node, pod]) =>
      this.isGone(pod) ? { node, ...this.#endings.get(pod.metadata.uid)! } : [],
    );
    if (gone.length === 0) return { count: 0, evidence: {} };
    const byNode = (of: (ending: Ending) => unknown): Record<NodeId, unknown> =>
      Object.fromEntries(gone.map((each) => [each.node, of(each)]));
    const overdue = gone.filter((each) => statusOf(each) === OVERDUE).map(({ node }) => node);
    const evidence = {
      stopped: gone.map(({ node }) => node),
      ended: byNode(statusOf),
      shutdownMs: byNode(({ tookMs = 0 }) => Math.floor(tookMs)),
      ...(overdue.length > 0 && { killedAfterGrace: overdue }),
      oldPods: byNode(({ pod }) => podLabel(pod)),
    };
    return { count: gone.length, evidence };
  }
}

/** The kubelet reports the exits only when it has torn the whole pod down, but it says when they were. */
function reportedMsMax({ pod, deletedAtMs }: Ending): number {
  const exitsMs = lastingStatusesOf(pod).map(({ state }) => Date.parse(state?.terminated?.finishedAt ?? ''));
  const tookMs = Math.max(...exitsMs) - deletedAtMs;
  return tookMs >= 0 ? tookMs + ROUNDING_MS : Infinity;
}

function statusOf({ pod, tookMs = 0, graceMs }: Ending): string {
  const exits = lastingStatusesOf(pod)
    .flatMap(({ state }) => state?.terminated ?? [])
    .filter(({ reason }) => reason !== 'ContainerStatusUnknown');
  const worst = exits.toSorted((a, b) => b.exitCode - a.exitCode)[0];
  if (worst === undefined) return 'no exit code reported';
  const isKilled = exits.some(({ exitCode, reason }) => exitCode === SIGKILL_EXIT && reason !== 'OOMKilled');
  return isKilled && tookMs >= graceMs - ROUNDING_MS ? OVERDUE : exitText(worst);
}
