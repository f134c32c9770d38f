/**
 * Decides whether a system kept a declared bound. Unlike `--recovery`, such a bound is exact: it is missed
 * only if requests went unserved after its deadline, and neither a slow start nor a later recovery excuses
 * that.
 */
import { startupMs, stoppedNodes } from '../faults/fault-record.ts';
import type { NodeId } from '../node.ts';
import { NS_PER_MS } from '../time.ts';
import { REQUESTS_MIN } from './excuses.ts';
import type { Liveness } from './liveness.ts';
import { findOutages, lastingOutage, type Outage, type SystemPart } from './outages.ts';
import { type QuietPeriod, quietPeriods, type ServicePeriod } from './periods.ts';
import { type ClientRequest, invokedIn, showsProgress } from './requests.ts';

/** A period in which one node is down, and no other fault is active. */
export interface FailoverPeriod extends ServicePeriod {
  readonly node: NodeId;
  readonly nemesis: string;
}

export interface MissedDeadline {
  readonly outage: Outage;
  /** The requests that prove the miss. */
  readonly late: readonly ClientRequest[];
}

export interface Judgement {
  readonly period: QuietPeriod | FailoverPeriod;
  /** The misses of the whole system come first. */
  readonly misses: readonly MissedDeadline[];
  /** The longest outage, if the period shows that the bound was kept. */
  readonly keptNs: number | undefined;
  /** An outage that was still going on at the end of the period. */
  readonly unfinished: Outage | undefined;
}

export class Deadlines {
  readonly #liveness: Liveness;
  readonly #parts: readonly SystemPart[];
  readonly #entrance: (request: ClientRequest) => NodeId | undefined;
  readonly #entrancesByPart = new Map<SystemPart, Set<NodeId | undefined>>();

  /** `entrance` gives the node to which the client of a request connects, if it has a fixed one. */
  constructor(
    liveness: Liveness,
    parts: readonly SystemPart[],
    entrance: (request: ClientRequest) => NodeId | undefined,
  ) {
    this.#liveness = liveness;
    this.#parts = parts;
    this.#entrance = entrance;
  }

  /** One judgement for each quiet period since the first fault that took effect, start-up included. */
  recoveries(boundNs: number): Judgement[] {
    const { requests, faults } = this.#liveness;
    const firstMs = faults.find(({ effectCount }) => effectCount > 0)?.atMs ?? Infinity;
    return quietPeriods(requests, faults, this.#liveness.endNs, startupMs)
      .filter(({ after, beginNs }) => after !== 'start' && beginNs >= firstMs * NS_PER_MS)
      .filter(({ beginNs, endNs }) => endNs - beginNs > boundNs || endNs === this.#liveness.endNs)
      .map((period) => this.#judgement(period, boundNs, undefined));
  }

  /**
   * One judgement for each time that a single node was down for longer than the bound. The system must have
   * had `settleNs` to recover from earlier faults, since a replica that still lags is a second failure.
   */
  failovers(boundNs: number, settleNs: number, nodes: readonly NodeId[] | undefined): Judgement[] {
    return this.#liveness.periods.flatMap((before) => {
      const period = this.#failoverAfter(before);
      if (period === undefined || period.endNs - period.beginNs <= boundNs) return [];
      if (nodes?.includes(period.node) === false || !this.#hasSettled(before, settleNs)) return [];
      return this.#judgement(period, boundNs, period.node);
    });
  }

  #failoverAfter({ endNs: beginNs }: QuietPeriod): FailoverPeriod | undefined {
    const { faults, requests } = this.#liveness;
    const [fault, next] = faults.filter(({ atMs }) => atMs * NS_PER_MS >= beginNs);
    if (fault === undefined || fault.effectCount === 0) return undefined;
    const [node, ...others] = new Set(stoppedNodes(fault.evidence));
    if (typeof node !== 'string' || others.length > 0) return undefined;
    const untilMs = Math.min(fault.untilMs ?? Infinity, next?.atMs ?? Infinity);
    const endNs = Math.min(untilMs * NS_PER_MS, this.#liveness.endNs);
    const due = invokedIn(requests, beginNs, endNs).filter((each) => this.#entrance(each) !== node);
    return { beginNs, endNs, requests: due, node, nemesis: fault.nemesis };
  }

  #hasSettled(period: QuietPeriod, settleNs: number): boolean {
    if (period.after === 'start') return true;
    const isDown = (part: SystemPart): boolean => {
      const outage = lastingOutage(part, period);
      return outage !== undefined && isSuspect(outage);
    };
    return period.endNs - period.beginNs >= settleNs && !this.#parts.some(isDown);
  }

  #judgement(period: Judgement['period'], boundNs: number, down: NodeId | undefined): Judgement {
    const isDown = ({ kind, name }: SystemPart): boolean => kind !== 'function' && name === down;
    const evident = {
      ...period,
      requests: period.requests.filter((each) => each.response !== 'unsupported'),
    };
    const outages = this.#parts
      .filter((part) => part.firstServedNs <= period.beginNs && !isDown(part))
      .flatMap((part) => findOutages(part, evident));
    const misses = outages.flatMap((outage) => this.#missedDeadline(outage, boundNs, down) ?? []);
    const longestNs = outages
      .filter((outage) => isSuspect(outage) || (outage.isRecovery && outage.part.kind === 'system'))
      .reduce((ns, each) => Math.max(ns, each.recoveredNs - each.sinceNs), 0);
    const hasResponse = outages.some(({ recoveredNs }) => recoveredNs <= period.beginNs + boundNs);
    const isKept = hasResponse && misses.length === 0 && longestNs <= boundNs;
    const unfinished = outages.find((outage) => outage.recoveredNs === Infinity && isSuspect(outage));
    return { period, misses, keptNs: isKept ? longestNs : undefined, unfinished };
  }

  #missedDeadline(outage: Outage, boundNs: number, down: NodeId | undefined): MissedDeadline | undefined {
    const { part, period, sinceNs, recoveredNs, waiting } = outage;
    const untilNs = Math.min(recoveredNs, period.endNs);
    if (waiting.length < REQUESTS_MIN || untilNs - sinceNs <= boundNs) return undefined;
    const late = waiting.filter((each) => {
      const hasWaited = Math.min(each.completedNs, untilNs) - each.invokedNs > boundNs;
      // A request from before the deadline may be lost for good, although a new one would be served.
      if (!part.responds(each) && each.invokedNs <= sinceNs + boundNs) return false;
      return hasWaited || hasFailed(each, outage);
    });
    if (late.length === 0) return undefined;
    // Perhaps only the leader serves, and none of the late requests happened to reach it.
    const tried = new Set([down, ...late.map(this.#entrance)]);
    const isLocal = part.kind === 'node' || part.kind === 'service';
    return isLocal || [...this.#entrances(part)].every((node) => tried.has(node))
      ? { outage, late }
      : undefined;
  }

  #entrances(part: SystemPart): Set<NodeId | undefined> {
    if (!this.#entrancesByPart.has(part))
      this.#entrancesByPart.set(part, new Set(this.#liveness.requests.filter(part.has).map(this.#entrance)));
    return this.#entrancesByPart.get(part)!;
  }
}

/** The parts to which a bound applies, if the load consists of a workload's operations. */
export function servingParts(liveness: Liveness, includesNodes: boolean): SystemPart[] {
  const nodes = includesNodes ? liveness.nodes() : [];
  return [liveness.system(showsProgress), ...liveness.functions(showsProgress), ...nodes];
}

/** The next fault may have caused a failure that comes after the end of the period. */
function hasFailed(request: ClientRequest, { part, period }: Outage): boolean {
  return !part.responds(request) && request.response !== 'abandoned' && request.completedNs <= period.endNs;
}

/** Whether the outage is more than a pause in the load, or a stray error of a part that had recovered. */
function isSuspect(outage: Outage): boolean {
  const failures = outage.failed.filter((each) => hasFailed(each, outage)).length;
  return outage.isRecovery ? failures > 0 || outage.waiting.length >= REQUESTS_MIN : failures >= REQUESTS_MIN;
}
