/**
 * What a gate holds of budgets that it is asked for all the time: it spends it without asking anybody. It
 * wants as much as it will need until the next beats, and gives back what is beyond that. All of it is void
 * some time after the last report that was answered; see `budget/loans.ts`.
 *
 * Times are milliseconds of the gate's own monotonic clock.
 */
import { hashString } from '../../../src/index.ts';
import type { Loan, Report, Use } from '../budget/loans.ts';
import { type Limit, sameLimit } from '../limits.ts';
import type { Ask, Claim } from '../requests.ts';

/** So many beats ahead a gate provides for. */
const BEATS_AHEAD = 3;
/** By this part each beat changes what is taken for the usual demand. */
const LEARNING_RATIO = 0.3;
/** A key that is asked for less than this part of what made it hot is left to the coordinator again. */
const COLD_RATIO = 0.25;
/** Counters of how often keys were asked for; keys that share one only look hotter than they are. */
const COUNTERS = 4096;

interface Purse {
  limit: Limit;
  left: number;
  /** Not reported yet. */
  spent: number;
  wanted: number;
  /** Permits asked for since the last beat, and in a usual one. */
  asked: number;
  usual: number;
}

export interface PursesConfig {
  readonly leaseMs: number;
  /** Permits between two beats that make a key hot. */
  readonly hotPermits: number;
  /** Numbers of sessions and reports begin here: no two lives of a gate have the same. */
  readonly firstNumber: number;
}

export class Purses {
  readonly #config: PursesConfig;
  readonly #byKey = new Map<string, Purse>();
  readonly #counts = new Uint32Array(COUNTERS);
  #session = 0;
  #number: number;
  /** The report under way: its number, when it was sent, and the purses that it speaks of. */
  #underWay: { readonly number: number; readonly sentMs: number; readonly purses: readonly Purse[] } | null =
    null;
  #validUntilMs = Number.NEGATIVE_INFINITY;
  #isShort = false;

  constructor(config: PursesConfig) {
    this.#config = config;
    this.#number = config.firstNumber;
  }

  // ---- spending ---------------------------------------------------------------------------------

  /** Takes the cost from all limits of the request, if there is enough here. */
  spend({ claims, cost }: Ask, nowMs: number): boolean {
    if (claims.length > 1) return this.#spendAll(claims, cost, nowMs);
    const purse = this.#note(claims[0]!, cost);
    if (purse === undefined || purse.left < cost || !this.isValid(nowMs)) return false;
    this.#take(purse, cost);
    return true;
  }

  #spendAll(claims: readonly Claim[], cost: number, nowMs: number): boolean {
    const purses = claims.map((claim) => this.#note(claim, cost));
    if (!this.isValid(nowMs) || purses.some((purse) => purse === undefined || purse.left < cost))
      return false;
    for (const purse of purses) this.#take(purse!, cost);
    return true;
  }

  protected isValid(nowMs: number): boolean {
    return nowMs < this.#validUntilMs;
  }

  #take(purse: Purse, cost: number): void {
    purse.left -= cost;
    purse.spent += cost;
    if (2 * purse.left < purse.wanted) this.#isShort = true;
  }

  /** Takes note of the demand, and gives the purse of the key, if there is one. */
  #note({ key, limit }: Claim, cost: number): Purse | undefined {
    const purse = this.#byKey.get(key);
    if (purse !== undefined) {
      purse.asked += cost;
      if (purse.limit !== limit && !sameLimit(purse.limit, limit)) this.#change(purse, limit);
      return purse;
    }
    const at = hashString(key) & (COUNTERS - 1);
    const asked = this.#counts[at]! + cost;
    this.#counts[at] = asked;
    if (asked < this.#config.hotPermits) return undefined;
    const wanted = BEATS_AHEAD * asked;
    this.#byKey.set(key, { limit, left: 0, spent: 0, wanted, asked, usual: asked });
    this.#isShort = true;
    return undefined;
  }

  /** What was lent under the old limit may be more than the new one allows. */
  #change(purse: Purse, limit: Limit): void {
    purse.limit = limit;
    purse.spent += purse.left;
    purse.left = 0;
  }

  // ---- reports ----------------------------------------------------------------------------------

  /** Some purse is nearly empty, and nobody has been told yet. */
  get isReportDue(): boolean {
    return this.#isShort && this.#underWay === null;
  }

  /** Looks at what is asked for nowadays. */
  beat(): void {
    this.#counts.fill(0);
    this.#isShort = this.#byKey.size > 0;
    for (const purse of this.#byKey.values()) {
      purse.usual += (purse.asked - purse.usual) * LEARNING_RATIO;
      purse.asked = 0;
      const isCold = purse.usual < COLD_RATIO * this.#config.hotPermits;
      purse.wanted = isCold ? 0 : Math.ceil(BEATS_AHEAD * purse.usual);
    }
  }

  /** What the coordinator is to know now; null: nothing, or a report is still under way. */
  report(nowMs: number): Report | null {
    if (this.#session !== 0 && !this.isValid(nowMs) && this.#isOverdue(nowMs)) this.#lapse();
    if (this.#underWay !== null || this.#byKey.size === 0) return null;
    this.#isShort = false;
    const number = ++this.#number;
    if (this.#session === 0) this.#session = number;
    const purses: Purse[] = [];
    const uses: Use[] = [];
    for (const [key, purse] of this.#byKey) {
      const returned = this.excessOf(purse);
      const isChanged = purse.spent > 0 || returned > 0 || purse.left < purse.wanted;
      if (isChanged) {
        purse.left -= returned;
        purses.push(purse);
        uses.push({ key, limit: purse.limit, spent: purse.spent, returned, wanted: purse.wanted });
        purse.spent = 0;
      } else if (purse.wanted === 0) this.#byKey.delete(key);
    }
    this.#underWay = { number, sentMs: nowMs, purses };
    return { session: this.#session, number, uses };
  }

  protected excessOf({ left, wanted }: Readonly<Purse>): number {
    return Math.max(0, left - wanted);
  }

  onLoan({ number, granted }: Loan, nowMs: number): void {
    if (this.#underWay?.number !== number) return;
    const { purses, sentMs } = this.#underWay;
    this.#underWay = null;
    this.#validUntilMs = this.validUntilMs({ sentMs, nowMs });
    purses.forEach((purse, i) => {
      purse.left += granted[i] ?? 0;
    });
  }

  /** From the sending of the report on: the answer may have taken any time. */
  protected validUntilMs({ sentMs }: { readonly sentMs: number; readonly nowMs: number }): number {
    return sentMs + this.#config.leaseMs;
  }

  /** The first report of a session is answered soon or never. */
  #isOverdue(nowMs: number): boolean {
    return this.#underWay === null || nowMs >= this.#underWay.sentMs + this.patienceMs();
  }

  /** An answer that comes later brings a lease that is over. */
  protected patienceMs(): number {
    return this.#config.leaseMs;
  }

  /** All is void: the coordinator takes it for spent. */
  #lapse(): void {
    this.#session = 0;
    this.#underWay = null;
    for (const purse of this.#byKey.values()) {
      purse.left = 0;
      purse.spent = 0;
    }
  }

  get status(): { readonly hotKeys: number } {
    return { hotKeys: this.#byKey.size };
  }
}
