/**
 * Checks counter reads against bounds. A read is at least the increments it must have seen minus all
 * decrements it may have seen, and at most the converse. What earlier reads observed also counts, both on the
 * same replica and once all replicas have caught up with them. So a grow-only counter never appears to
 * decrease, and other counters decrease by no more than the decrements that may have arrived since.
 *
 * A read that must have seen every acknowledged update is also checked exactly: it is their sum, plus that of
 * some indeterminate updates.
 */
import { NONE } from '../../src/index.ts';
import { evenSample } from '../lib/excused.ts';
import { Facts } from '../lib/facts.ts';
import { formatValue } from '../lib/findings.ts';
import type { ReplicaName } from '../lib/replica-read.ts';
import {
  type BestProofs,
  contradictionOf,
  NO_PROOFS,
  type Proof,
  Sums,
  withProof,
} from './counter-bounds.ts';
import { explainContradiction, explainImpossible, explainOutOfBounds } from './explain-counter.ts';
import { IndeterminateUpdates } from './indeterminate-updates.ts';
import type { ObjectChecker, ObjectContext } from './object-checker.ts';
import type { Read, Update } from './operations.ts';
import { amountOf } from './operations.ts';

/** Updates that one replica certainly has. */
interface ReplicaState {
  readonly acknowledged: Sums;
  /** The subset that is settled. */
  readonly settled: Sums;
  proofs: BestProofs;
}

/** What a read must see, as known at its invocation. */
interface Must {
  readonly up: number;
  readonly down: number;
  /** Proofs from reads on the same replica, and from settled reads. */
  readonly own: BestProofs;
  readonly settled: BestProofs;
}

export class CounterChecker implements ObjectChecker {
  readonly #context: ObjectContext;
  /** All non-failed updates, in order, for explanations. */
  readonly #updates: Update[] = [];
  readonly #facts: Facts<Update | Proof>;
  readonly #may = new Sums();
  readonly #settled = new Sums();
  #settledProofs = NO_PROOFS;
  readonly #replicas = new Map<ReplicaName, ReplicaState>();
  readonly #open = new Map<Read, Must>();
  readonly #indeterminate = new IndeterminateUpdates();
  #lastValue = 0;

  constructor(context: ObjectContext) {
    this.#context = context;
    this.#facts = new Facts(context.settling);
  }

  beginUpdate(update: Update): string | undefined {
    const amount = amountOf(update);
    if (amount === undefined)
      return `takes ${formatValue(update.value)}, which is neither null nor a non-negative integer`;
    this.#may.add(amount);
    if (!Number.isSafeInteger(this.#may.up + this.#may.down))
      return 'brings the total of the amounts to 2^53 or more, where sums are not exact';
    if (!update.isOk) this.#indeterminate.add(amount);
    this.#updates.push(update);
    return undefined;
  }

  endUpdate(update: Update): void {
    this.#replica(update)?.acknowledged.add(amountOf(update)!);
    this.#facts.add(update.endNs, update);
  }

  failedUpdate(): void {}

  beginRead(read: Read): string | undefined {
    if (!Number.isSafeInteger(read.value))
      return `returned ${formatValue(read.value)}, which is not an integer`;
    const isLate = this.#facts.settle(read.beginNs, (fact) => this.#settle(fact)) !== NONE;
    const own = this.#replica(read);
    this.#open.set(read, {
      up: this.#settled.up + (own === undefined ? 0 : own.acknowledged.up - own.settled.up),
      down: this.#settled.down + (own === undefined ? 0 : own.acknowledged.down - own.settled.down),
      own: own?.proofs ?? NO_PROOFS,
      settled: isLate ? this.#settledProofs : NO_PROOFS,
    });
    return undefined;
  }

  endRead(read: Read): void {
    const must = this.#open.get(read)!;
    this.#open.delete(read);
    const value = read.value as number;
    const isWithin = this.#checkBounds(read, must);
    this.#checkBefore(read, must);
    // Do not derive bounds from an impossible read: every later read would contradict them.
    if (!isWithin) return;
    this.#checkSum(read, must);
    this.#lastValue = value;
    const proof = { read, up: value + must.down, down: must.up - value };
    const own = this.#replica(read);
    if (own !== undefined) own.proofs = withProof(own.proofs, proof);
    this.#facts.add(read.endNs, proof);
  }

  textOf(value: unknown): string {
    return String(value);
  }

  /** Estimated from a sample: the last value would still be possible without the update. */
  excusedUpdates(): number {
    const amounts = this.#updates.filter(({ isOk }) => isOk).map((update) => amountOf(update)!);
    if (amounts.length === 0 || amounts.length === this.#updates.length) return 0;
    const surplus = amounts.reduce((rest, amount) => rest - amount, this.#lastValue);
    const sample = evenSample(amounts);
    const excused = sample.filter((amount) => this.#indeterminate.maySumTo(surplus - amount));
    return Math.round((amounts.length * excused.length) / sample.length);
  }

  #checkSum(read: Read, must: Must): void {
    const { up, down } = this.#indeterminate.sums;
    const sawAllAcknowledged = must.up + up === this.#may.up && must.down + down === this.#may.down;
    const acknowledged = must.up - must.down;
    if (!sawAllAcknowledged || this.#indeterminate.maySumTo((read.value as number) - acknowledged)) return;
    const wrong = { read, acknowledged, updates: this.#updates };
    this.#context.findings.add('impossible-count', () => explainImpossible(this.#context, wrong));
  }

  #checkBounds(read: Read, must: Must): boolean {
    const value = read.value as number;
    const low = must.up - this.#may.down;
    const high = this.#may.up - must.down;
    if (value >= low && value <= high) return true;
    const isLow = value < low;
    const wrong = { read, bound: isLow ? low : high, isLow, updates: this.#updates };
    this.#context.findings.add('counter-out-of-bounds', () => explainOutOfBounds(this.#context, wrong));
    return false;
  }

  #checkBefore(read: Read, { own, settled }: Must): void {
    const value = read.value as number;
    const atOwn = contradictionOf(own, this.#may, value);
    const found = atOwn ?? contradictionOf(settled, this.#may, value);
    if (found === undefined) return;
    const type = atOwn === undefined ? 'divergent' : 'non-monotonic-read';
    const wrong = { ...found, read, updates: this.#updates };
    this.#context.findings.add(type, () => explainContradiction(this.#context, wrong));
  }

  #settle(fact: Update | Proof): void {
    if ('read' in fact) {
      this.#settledProofs = withProof(this.#settledProofs, fact);
      return;
    }
    const amount = amountOf(fact)!;
    this.#settled.add(amount);
    this.#replica(fact)?.settled.add(amount);
  }

  #replica({ replica }: Read | Update): ReplicaState | undefined {
    if (replica === undefined) return undefined;
    let state = this.#replicas.get(replica);
    if (state === undefined) {
      state = { acknowledged: new Sums(), settled: new Sums(), proofs: NO_PROOFS };
      this.#replicas.set(replica, state);
    }
    return state;
  }
}
