/**
 * What a real run has measured about its system's recovery, and how that has delayed its faults. It lasts for
 * the whole run, whereas the generators of `outage-limit.ts` start again in each round.
 */
import type { FaultRecord } from '../core/faults/faults.ts';
import type { NodeId } from '../core/node.ts';
import type { FaultDelay } from '../core/verdict/fault-delay.ts';
import type { NodeLayout } from '../target/server-target.ts';
import type { Activity } from './adaptive/activity.ts';

/** A failover may take this many times as long as the slowest recovery so far. */
const RECOVERY_FACTOR = 2;
/** After this many waits in vain, the system is taken not to survive such faults. */
const FAILED_WAITS_MAX = 2;

export type Fault = Pick<FaultRecord, 'f' | 'nodes'>;

export interface PacedRun {
  readonly service: Activity;
  /** The recovery period of the run. */
  readonly recoveryNs: number;
  readonly layout: readonly NodeLayout[];
  faults(): readonly FaultRecord[];
}

export class FaultPacing {
  readonly service: Activity;
  readonly recoveryNs: number;
  readonly #roles: ReadonlyMap<NodeId, string>;
  readonly #faults: () => readonly FaultRecord[];
  #active: { readonly faultNs: number; readonly faults: readonly FaultRecord[] } | undefined;
  /** By kind of faults: when the latest fault came before each wait in vain. */
  readonly #failedWaits = new Map<string, Set<number>>();
  #hasFailedWait = false;
  /** The last one may end in the future, with its round, unless the faults resume earlier. */
  readonly #delays: FaultDelay[] = [];

  constructor({ service, recoveryNs, layout, faults }: PacedRun) {
    this.service = service;
    this.recoveryNs = recoveryNs;
    this.#roles = new Map(layout.map(({ id, role = 'node' }) => [id, role]));
    this.#faults = faults;
  }

  /** Reading the faults takes a pass over the history, so this does it once for each nemesis operation. */
  get activeFaults(): readonly FaultRecord[] {
    const { faultNs } = this.service.refresh();
    if (this.#active?.faultNs !== faultNs)
      this.#active = { faultNs, faults: this.#faults().filter(({ untilMs }) => untilMs === null) };
    return this.#active.faults;
  }

  /** Whether the system may still serve under these faults, by their size and by earlier waits. */
  maySurvive(faults: readonly Fault[]): boolean {
    const victims = new Set(faults.flatMap(({ nodes }) => nodes));
    return 2 * victims.size <= this.#roles.size && this.#failedWaitCount(faults) < FAILED_WAITS_MAX;
  }

  /**
   * How long to wait for service under these faults. The first wait of a run lasts at least `firstNs`,
   * because no failover may have been measured yet.
   */
  waitNs(faults: readonly Fault[], { minNs, firstNs }: { minNs: number; firstNs: number }): number {
    const measuredNs = Math.max(minNs, RECOVERY_FACTOR * this.service.recoveryNsMax);
    return Math.max(measuredNs * 2 ** this.#failedWaitCount(faults), this.#hasFailedWait ? 0 : firstNs);
  }

  /** A generator is polled repeatedly, so a wait counts once however often it is reported. */
  addFailedWait(faults: readonly Fault[]): void {
    const kind = this.#kindOf(faults);
    this.#failedWaits.set(kind, (this.#failedWaits.get(kind) ?? new Set<number>()).add(this.service.faultNs));
    this.#hasFailedWait = true;
  }

  addSurvival(faults: readonly Fault[]): void {
    this.#failedWaits.delete(this.#kindOf(faults));
  }

  /** From now on the faults are delayed in this way, at most until `endNs`. Undefined ends the delay. */
  setDelay(kind: FaultDelay['kind'] | undefined, nowNs: number, endNs: number): void {
    const current = this.delayAt(nowNs);
    if (current?.kind === kind) return;
    if (current !== undefined) this.#delays.splice(-1, 1, { ...current, untilNs: nowNs });
    if (kind !== undefined) this.#delays.push({ kind, fromNs: nowNs, untilNs: endNs });
  }

  delayAt(nowNs: number): FaultDelay | undefined {
    const last = this.#delays.at(-1);
    return last !== undefined && nowNs < last.untilNs ? last : undefined;
  }

  delaysBefore(endNs: number): FaultDelay[] {
    return this.#delays
      .map((each) => ({ ...each, untilNs: Math.min(each.untilNs, endNs) }))
      .filter(({ fromNs, untilNs }) => untilNs > fromNs);
  }

  /** The wait in progress is left out, so that its length stays the same once it has been reported. */
  #failedWaitCount(faults: readonly Fault[]): number {
    const waits = this.#failedWaits.get(this.#kindOf(faults));
    return waits === undefined ? 0 : waits.size - Number(waits.has(this.service.faultNs));
  }

  /** Nodes of one role are interchangeable: `kill replica,replica` is one kind, whichever two it hits. */
  #kindOf(faults: readonly Fault[]): string {
    const kinds = faults.map(({ f, nodes }) => `${f} ${nodes.map((node) => this.#roles.get(node)).sort()}`);
    return kinds.sort().join();
  }
}
