/** The live view of a run that the progress line and the seed timers read. */
import type { Cluster } from '../core/cluster.ts';
import { type FaultRecord, outcomeOf } from '../core/faults/faults.ts';
import type { History } from '../core/history/history.ts';
import type { FaultDelay } from '../core/verdict/fault-delay.ts';
import type { Counts } from '../core/verdict/run-result.ts';
import type { Journal } from './journal.ts';

export interface Progress {
  nowNs(): number;
  /** See `Cluster.isStarting`. */
  isStarting?(): boolean;
  /** See `Cluster.isSaturated`. */
  isSaturated?(): boolean;
  /** See `Cluster.busyRatio`. */
  busyRatio?(): number;
  /** See `Cluster.awaitedNodes`. */
  awaitedNodes?(): readonly string[];
  /** The nemeses that have got make-up faults after the time limit so far. */
  readonly extendedFor?: ReadonlySet<string>;
  /** The client operation that the history ends with, if that is still in flight. */
  pending?(): { readonly f: string; readonly timeNs: number } | undefined;
  /** Names the latest round that has begun, if any. */
  roundName?(): string | undefined;
  /** Whether the run has reached its recovery period. */
  isPastFaults?(): boolean;
  /** The operations so far. */
  readonly history?: History;
  counts(): Counts;
  /** Omits a fault whose heal only waits for nodes. */
  activeFaults(): readonly FaultRecord[];
  /** Set while the faults that are due wait for the system. */
  faultDelay?(): FaultDelay | undefined;
}

/** The load keeps `counts` and `extendedFor` up to date. */
export function liveProgress(
  cluster: Cluster,
  journal: Journal,
  counts: Counts,
  extendedFor: ReadonlySet<string>,
): Progress {
  const { history } = journal;
  return {
    nowNs: () => cluster.time.nowNs(),
    isStarting: () => cluster.isStarting?.() ?? false,
    isSaturated: () => cluster.isSaturated ?? false,
    busyRatio: () => cluster.busyRatio ?? 0,
    awaitedNodes: () => cluster.awaitedNodes?.() ?? [],
    extendedFor,
    pending() {
      const last = history.length - 1;
      const isPending = last >= 0 && history.isClient(last) && history.typeAt(last) === 'invoke';
      return isPending ? { f: history.fAt(last), timeNs: history.timeNsAt(last) } : undefined;
    },
    history,
    counts: () => counts,
    activeFaults() {
      const unhealed = journal.faults().filter((fault) => fault.untilMs === null);
      return cluster.awaitedNodes?.().length ? withoutPendingHeal(unhealed, history) : unhealed;
    },
    faultDelay: () => journal.pacing?.delayAt(cluster.time.nowNs()),
  };
}

/** The faults that the nemesis operation in flight, if there is one, does not heal on all of their nodes. */
function withoutPendingHeal(faults: readonly FaultRecord[], history: History): readonly FaultRecord[] {
  let last = history.length - 1;
  while (last >= 0 && history.isClient(last)) last--;
  if (last < 0 || history.typeAt(last) !== 'invoke') return faults;
  const { nodes } = outcomeOf(history.valueAt(last));
  const isHealed = (node: string): boolean => nodes.length === 0 || nodes.includes(node);
  return faults.filter((fault) => fault.healedBy !== history.fAt(last) || !fault.nodes.every(isHealed));
}
