/** What a run, or many runs together, report about their failovers. All of it is stored. */
import { counted, duration } from '../wording.ts';

export interface FailoverSummary {
  readonly count: number;
  readonly shortestMs: number;
  readonly longestMs: number;
}

/** Faults that should depose a leader have led to no failover. */
export interface UntestedFailover {
  /** The target has `leader` in its cluster declaration, and not only a `role` function. */
  readonly isDeclared: boolean;
  /** The longest of those faults. */
  readonly faultMs: number;
  /** No node ever claimed to lead. */
  readonly isLeaderless?: true;
  /** The nodes ran on `local`, where all their connections come from one address. */
  readonly sharesSourceAddress?: true;
  /** A command that holds a fault for longer. */
  readonly command: string;
}

export interface FailoverNotes {
  /** Omitted if there was no failover. */
  readonly failoverSummary?: FailoverSummary | undefined;
  /** See docs/reference/clusters.md#when-failover-was-not-tested. */
  readonly untestedFailover?: UntestedFailover | undefined;
}

/** One failover makes up for all runs without any. Otherwise the longest fault stands for all. */
export function mergedFailoverNotes(runs: readonly FailoverNotes[]): FailoverNotes {
  const summaries = runs.flatMap((run) => run.failoverSummary ?? []);
  if (summaries.length > 0) return { failoverSummary: summaries.reduce(mergedSummary) };
  const [longest] = runs.flatMap((run) => run.untestedFailover ?? []).sort((a, b) => b.faultMs - a.faultMs);
  return longest === undefined ? {} : { untestedFailover: longest };
}

export function mergedSummary(a: FailoverSummary, b: FailoverSummary): FailoverSummary {
  return {
    count: a.count + b.count,
    shortestMs: Math.min(a.shortestMs, b.shortestMs),
    longestMs: Math.max(a.longestMs, b.longestMs),
  };
}

/** `3 failovers, 21.4 to 24.0 s` */
export function failoverText({ count, shortestMs, longestMs }: FailoverSummary): string {
  const [shortest, longest] = [duration(shortestMs), duration(longestMs)];
  const from = longest.includes('min') ? shortest : shortest.replace(/ s$/, '');
  return `${counted(count, 'failover')}, ${shortest === longest ? longest : `${from} to ${longest}`}`;
}

export function untestedFailoverText(untested: UntestedFailover): string {
  return `failover was not tested: ${whyNoFailover(untested)}; to try again, run: ${untested.command}`;
}

export function whyNoFailover({ faultMs, isLeaderless, sharesSourceAddress }: UntestedFailover): string {
  if (isLeaderless) return 'no node ever claimed to lead; check how the target finds its leader';
  const ofAddress =
    '; also, on local every connection comes from 127.0.0.1, so nodes that learn addresses from connections, ' +
    'such as Redis replicas, find each other only if each announces its {host}, or on netns or docker';
  return (
    `no other node led and served, and the longest fault on the leader lasted ${duration(faultMs)}; ` +
    'the fault may have been too short, have cut off too many nodes, or have come before the nodes knew ' +
    `each other${sharesSourceAddress ? ofAddress : ''}`
  );
}
