/**
 * A gate's leased tokens for hot keys, which it spends without coordination. It requests enough to cover the
 * next few ticks and returns the excess. All tokens expire `leaseMs` after the last acknowledged report was
 * sent; see `budget/leases.ts`.
 *
 * Times are milliseconds on the gate's monotonic clock.
 */
import { assert, hashString } from '../../../src/index.ts';
import type { KeyUsage, LeaseGrant, Report } from '../budget/leases.ts';
import { isLongLived, type Limit, sameLimit } from '../limits.ts';
import type { Claim, PermitRequest } from '../requests.ts';

/** Number of ticks of demand that a gate leases in advance. */
const TICKS_AHEAD = 3;
/** Smoothing factor of the exponential moving average of demand, per tick. */
const SMOOTHING_FACTOR = 0.3;
/** A key becomes cold again when its demand falls below this fraction of the hot threshold. */
const COLD_RATIO = 0.25;
/** Number of hashed demand counters. A collision only makes keys look hotter than they are. */
const COUNTERS = 4096;

interface Balance {
  limit: Limit;
  remaining: number;
  /** Spent but not yet reported. */
  spent: number;
  wanted: number;
  /** Permits requested since the last tick, and the moving average per tick. */
  demand: number;
  meanDemand: number;
}

export interface LeasedTokensConfig {
  readonly leaseMs: number;
  /** Demand per tick at which a key becomes hot. */
  readonly hotPermits: number;
  /** Start of the session and report numbers, unique to this incarnation of the gate. */
  readonly firstNumber: number;
}

export class LeasedTokens {
  readonly #config: LeasedTokensConfig;
  readonly #byKey = new Map<string, Balance>();
  readonly #counts = new Uint32Array(COUNTERS);
  #session = 0;
  #number: number;
  /** The report in flight: its number, its send time and the balances that it covers. */
  #inFlight: {
    readonly number: number;
    readonly sentMs: number;
    readonly balances: readonly Balance[];
  } | null = null;
  #validUntilMs = Number.NEGATIVE_INFINITY;
  #isLow = false;

  constructor(config: LeasedTokensConfig) {
    this.#config = config;
    this.#number = config.firstNumber;
  }

  // ---- spending ---------------------------------------------------------------------------------

  /** Charges all of the request's limits to leased tokens, if each has enough. */
  spend({ claims, cost }: PermitRequest, nowMs: number): boolean {
    if (claims.length > 1) return this.#spendAll(claims, cost, nowMs);
    const balance = this.#recordDemand(claims[0]!, cost);
    if (balance === undefined || balance.remaining < cost || !this.isValid(nowMs)) return false;
    this.#take(balance, cost);
    return true;
  }

  #spendAll(claims: readonly Claim[], cost: number, nowMs: number): boolean {
    const balances = claims.map((claim) => this.#recordDemand(claim, cost));
    if (!this.isValid(nowMs) || balances.some((balance) => balance === undefined || balance.remaining < cost))
      return false;
    for (const balance of balances) this.#take(balance!, cost);
    return true;
  }

  protected isValid(nowMs: number): boolean {
    return nowMs < this.#validUntilMs;
  }

  #take(balance: Balance, cost: number): void {
    assert(balance.remaining >= cost, 'a gate can spend only the tokens that it holds');
    balance.remaining -= cost;
    balance.spent += cost;
    if (2 * balance.remaining < balance.wanted) this.#isLow = true;
  }

  /** Records the demand, and returns the key's leased tokens if it was already hot. */
  #recordDemand({ key, limit }: Claim, cost: number): Balance | undefined {
    const balance = this.#byKey.get(key);
    if (balance !== undefined) {
      balance.demand += cost;
      if (balance.limit !== limit && !sameLimit(balance.limit, limit)) this.#changeLimit(balance, limit);
      return balance;
    }
    const at = hashString(key) & (COUNTERS - 1);
    const demand = this.#counts[at]! + cost;
    this.#counts[at] = demand;
    if (demand < this.#config.hotPermits) return undefined;
    assert(!isLongLived(limit), 'a quota must be charged through the ledger');
    const wanted = TICKS_AHEAD * demand;
    this.#byKey.set(key, { limit, remaining: 0, spent: 0, wanted, demand, meanDemand: demand });
    this.#isLow = true;
    return undefined;
  }

  /** Writes off the tokens leased under the old limit, which may exceed what the new one allows. */
  #changeLimit(balance: Balance, limit: Limit): void {
    balance.limit = limit;
    balance.spent += balance.remaining;
    balance.remaining = 0;
  }

  // ---- reports ----------------------------------------------------------------------------------

  /** Whether some key is low on tokens and no report is in flight. */
  get isReportDue(): boolean {
    return this.#isLow && this.#inFlight === null;
  }

  /** Updates the demand estimate and the target lease size of each key. */
  tick(): void {
    this.#counts.fill(0);
    this.#isLow = this.#byKey.size > 0;
    for (const balance of this.#byKey.values()) {
      balance.meanDemand += (balance.demand - balance.meanDemand) * SMOOTHING_FACTOR;
      balance.demand = 0;
      const isCold = balance.meanDemand < COLD_RATIO * this.#config.hotPermits;
      balance.wanted = isCold ? 0 : Math.ceil(TICKS_AHEAD * balance.meanDemand);
    }
  }

  /** The report to send now; null if there are no hot keys or one is still in flight. */
  report(nowMs: number): Report | null {
    if (this.#session !== 0 && !this.isValid(nowMs) && this.#isOverdue(nowMs)) this.#expire();
    if (this.#inFlight !== null || this.#byKey.size === 0) return null;
    this.#isLow = false;
    const number = ++this.#number;
    if (this.#session === 0) this.#session = number;
    const balances: Balance[] = [];
    const uses: KeyUsage[] = [];
    for (const [key, balance] of this.#byKey) {
      const returned = this.excessOf(balance);
      const isChanged = balance.spent > 0 || returned > 0 || balance.remaining < balance.wanted;
      if (isChanged) {
        balance.remaining -= returned;
        assert(balance.remaining >= 0, 'a gate can return only the tokens that it holds');
        balances.push(balance);
        uses.push({ key, limit: balance.limit, spent: balance.spent, returned, wanted: balance.wanted });
        balance.spent = 0;
      } else if (balance.wanted === 0) this.#byKey.delete(key);
    }
    this.#inFlight = { number, sentMs: nowMs, balances };
    return { session: this.#session, number, uses };
  }

  protected excessOf({ remaining, wanted }: Readonly<Balance>): number {
    return Math.max(0, remaining - wanted);
  }

  onGrant({ number, granted }: LeaseGrant, nowMs: number): void {
    if (this.#inFlight?.number !== number) return;
    const { balances, sentMs } = this.#inFlight;
    this.#inFlight = null;
    this.#validUntilMs = this.validUntilMs({ sentMs, nowMs });
    balances.forEach((balance, i) => {
      balance.remaining += granted[i] ?? 0;
    });
  }

  /** The lease runs from when the report was sent, because the reply may be delayed arbitrarily. */
  protected validUntilMs({ sentMs }: { readonly sentMs: number; readonly nowMs: number }): number {
    return sentMs + this.#config.leaseMs;
  }

  /** Whether to stop waiting for a reply. A session's first report is answered promptly or never. */
  #isOverdue(nowMs: number): boolean {
    return this.#inFlight === null || nowMs >= this.#inFlight.sentMs + this.replyTimeoutMs();
  }

  /** The reply timeout. A later reply would carry a lease that has already expired. */
  protected replyTimeoutMs(): number {
    return this.#config.leaseMs;
  }

  /** Ends the session and discards all tokens. The coordinator counts them as spent. */
  #expire(): void {
    this.#session = 0;
    this.#inFlight = null;
    for (const balance of this.#byKey.values()) {
      balance.remaining = 0;
      balance.spent = 0;
    }
  }

  /** The current session, if its lease is valid and has tokens left. */
  spendingSession(nowMs: number): number | null {
    if (!this.isValid(nowMs)) return null;
    for (const { remaining } of this.#byKey.values()) if (remaining > 0) return this.#session;
    return null;
  }

  get status(): { readonly hotKeys: number } {
    return { hotKeys: this.#byKey.size };
  }
}
