/**
 * Allocates all budgets. It decides requests for cold keys itself, and leases permits for hot keys to gates
 * in advance. It lives for one leadership term: the next leader creates a new coordinator, which grants
 * nothing until all of this one's leases have expired. It has no clock and sends no messages;
 * `coordinator-host.ts` confirms leadership.
 */
import type { NodeId } from '../../../src/index.ts';
import type { Decision, PermitRequest } from '../requests.ts';
import type { Budget } from './budget.ts';
import { Budgets } from './budgets.ts';
import type { KeyUsage, LeaseGrant, Report } from './leases.ts';

export interface CoordinatorConfig {
  /** How long a gate may spend leased permits after sending its last acknowledged report. */
  readonly leaseMs: number;
  /** Upper bound on clock drift from real time in either direction, as a fraction. */
  readonly driftRatio: number;
  readonly windowBuckets: number;
  readonly sweepKeys?: number;
}

/** A gate's lease: the permits that it holds per key, according to its reports. */
export interface Session {
  readonly number: number;
  renewedMs: number;
  /** Number of the last report settled. */
  report: number;
  readonly held: Map<string, number>;
}

/**
 * Whether a report is older than the session's latest. Reports of one instant are in the order of their ids.
 */
function arrivedBefore({ number, renewedMs }: Session, session: number, atMs: number): boolean {
  return atMs < renewedMs || (atMs === renewedMs && session < number);
}

export class Coordinator {
  protected readonly config: CoordinatorConfig;
  protected readonly budgets: Budgets;
  readonly #sessions = new Map<NodeId, Session>();

  /** `nowMs` is at or shortly after the start of this node's leadership. */
  constructor(config: CoordinatorConfig, nowMs: number) {
    this.config = config;
    this.budgets = this.newBudgets(nowMs + this.#expiryMs);
  }

  protected newBudgets(emptyAtMs: number): Budgets {
    return new Budgets({ ...this.config, emptyAtMs });
  }

  /** Time on the local clock after which a lease has certainly expired, however slow the gate's clock is. */
  get #expiryMs(): number {
    const { leaseMs, driftRatio } = this.config;
    return (leaseMs * (1 + driftRatio)) / (1 - driftRatio);
  }

  // ---- requests ---------------------------------------------------------------------------------

  /** Charges all of the request's limits, or none if any has too few permits. */
  decide({ id, cost, claims }: PermitRequest, nowMs: number): Decision {
    const budgets = claims.map(({ key, limit }) => this.budgets.of(key, limit, nowMs));
    const short = budgets.filter((budget) => this.availableIn(budget, nowMs) < cost);
    if (short.length > 0) {
      const retryMs = Math.max(...short.map((budget) => budget.waitMs(cost, nowMs)));
      return { id, outcome: 'denied', retryMs };
    }
    for (const budget of budgets) budget.take(cost, nowMs);
    return { id, outcome: 'granted', retryMs: 0 };
  }

  protected availableIn(budget: Budget, nowMs: number): number {
    return budget.available(nowMs);
  }

  // ---- leases -----------------------------------------------------------------------------------

  /** Settles a report and renews the lease. Null if the session has ended; the gate times out on its own. */
  lease(gate: NodeId, { session, number, uses }: Report, nowMs: number): LeaseGrant | null {
    let known = this.#sessions.get(gate);
    // A report that waited for a confirmation of leadership can be overtaken by the gate's next session. It
    // must not end that one, whose permits the gate is spending.
    if (known !== undefined && arrivedBefore(known, session, nowMs)) return null;
    if (session === number && known?.number !== session) {
      if (known !== undefined) this.onLeaseExpired(known, nowMs);
      known = { number: session, renewedMs: nowMs, report: 0, held: new Map() };
      this.#sessions.set(gate, known);
    }
    if (known?.number !== session) return null;
    // A duplicate report would return the same permits twice.
    if (number <= known.report) return null;
    known.report = number;
    known.renewedMs = nowMs;
    const { held } = known;
    return { number, granted: uses.map((use) => this.#settle(held, use, nowMs)) };
  }

  /** Settles one key's spent and returned permits, and returns how many more are leased. */
  #settle(held: Map<string, number>, use: KeyUsage, nowMs: number): number {
    const budget = this.budgets.of(use.key, use.limit, nowMs);
    budget.settle(use, nowMs);
    const left = (held.get(use.key) ?? 0) - use.spent - use.returned;
    const granted = Math.max(0, Math.min(use.wanted - left, this.shareOf(budget.available(nowMs))));
    if (granted > 0) budget.lease(granted, nowMs);
    if (left + granted > 0) held.set(use.key, left + granted);
    else held.delete(use.key);
    return granted;
  }

  /** One gate's share of the available permits. It leaves some for the other gates. */
  protected shareOf(available: number): number {
    return Math.floor(available / Math.max(1, this.#sessions.size));
  }

  /** Ends the sessions of gates whose leases have expired, and sweeps the budgets. */
  expire(nowMs: number): void {
    for (const [gate, session] of this.#sessions) {
      if (nowMs - session.renewedMs <= this.#expiryMs) continue;
      this.onLeaseExpired(session, nowMs);
      this.#sessions.delete(gate);
    }
    this.budgets.sweep(nowMs);
  }

  /** Reclaims an expired lease. Its permits may have been spent, so they count as spent. */
  protected onLeaseExpired({ held }: Session, nowMs: number): void {
    for (const [key, spent] of held) this.budgets.known(key)?.settle({ spent, returned: 0 }, nowMs);
  }

  /** For invariants. */
  get sessions(): ReadonlyMap<NodeId, Readonly<Session>> {
    return this.#sessions;
  }

  /** For invariants: how many permits of each key the budgets count as leased. */
  *leasedPermits(): Iterable<readonly [key: string, permits: number]> {
    for (const [key, { leased }] of this.budgets) yield [key, leased];
  }

  get status(): { readonly keys: number; readonly gates: number } {
    return { keys: this.budgets.size, gates: this.#sessions.size };
  }
}
