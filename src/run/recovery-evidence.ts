/** Watches the client operations for evidence that a healed system serves again. */
import type { ThreadId } from '../core/context.ts';
import { isDeliberate, isUnsent, responseKind } from '../core/errors.ts';
import type { NewOp } from '../core/history/history.ts';
import type { Scenario } from '../core/scenario.ts';

/** Each client node must give this many answers in a row, and all nodes together at least `ANSWERS_MIN`. */
const NODE_ANSWERS_MIN = 2;
const ANSWERS_MIN = 5;
/** From the first answer to this many in a row, the load has up to this rate. */
const HURRIED = { answersMax: 100, rateMax: 50 } as const;

export class RecoveryEvidence {
  readonly #hurriedRate: number;
  readonly #nodeCount: number;
  /** The functions that have been served at any time. */
  readonly #working = new Set<string>();
  /** The operation that each thread has in flight. */
  readonly #inFlight = new Map<ThreadId, NewOp>();
  /** The evidence comes from the operations that were invoked from this time on. */
  #sinceNs = 0;
  readonly #answersByNode: number[];
  readonly #served = new Set<string>();
  /** When `hasRecovered` became true. */
  recoveredNs = Infinity;

  constructor({ nodes, clientNodes, concurrency, rate }: Scenario) {
    this.#hurriedRate = Math.min(rate, HURRIED.rateMax);
    this.#nodeCount = clientNodes?.length ?? nodes;
    this.#answersByNode = new Array<number>(Math.min(this.#nodeCount, concurrency)).fill(0);
  }

  /** Discards the evidence so far. */
  restart(sinceNs: number): void {
    this.#sinceNs = Math.max(this.#sinceNs, sinceNs);
    this.#answersByNode.fill(0);
    this.#served.clear();
    this.recoveredNs = Infinity;
  }

  /** Takes each event of a client. */
  observe(op: NewOp, thread: ThreadId): void {
    if (op.type === 'invoke') {
      this.#inFlight.set(thread, op);
      return;
    }
    const invokedNs = this.#inFlight.get(thread)!.timeNs;
    this.#inFlight.delete(thread);
    if (isUnsent(op.error)) return;
    const response = responseKind(op.type, op.error);
    const isServed = response === 'served';
    if (isServed) this.#working.add(op.f);
    if (invokedNs < this.#sinceNs) return;
    if (isDeliberate(response)) this.#answersByNode[thread % this.#nodeCount]!++;
    else this.restart(op.timeNs);
    if (isServed) this.#served.add(op.f);
    if (this.recoveredNs === Infinity && this.hasRecovered) this.recoveredNs = op.timeNs;
  }

  /** At a low `--recovery-rate`, the evidence would take seconds, which a busy system makes expensive. */
  get rateMin(): number {
    const answerCount = this.#answerCount;
    return answerCount > 0 && answerCount < HURRIED.answersMax ? this.#hurriedRate : 0;
  }

  /** Every client node and every function that has ever worked has answered, with no failure between. */
  get hasRecovered(): boolean {
    return this.#served.size === this.#working.size && this.#haveNodesAnswered;
  }

  /** Like `hasRecovered`, but a function that no client is waiting for need not have answered. */
  get isServing(): boolean {
    if (!this.#haveNodesAnswered) return false;
    return [...this.#inFlight.values()].every(({ f }) => this.#served.has(f) || !this.#working.has(f));
  }

  hasOpInFlightSince(timeNs: number): boolean {
    return [...this.#inFlight.values()].some((op) => op.timeNs < timeNs);
  }

  get #haveNodesAnswered(): boolean {
    return (
      this.#served.size > 0 &&
      this.#answersByNode.every((count) => count >= NODE_ANSWERS_MIN) &&
      this.#answerCount >= ANSWERS_MIN
    );
  }

  get #answerCount(): number {
    return this.#answersByNode.reduce((sum, count) => sum + count);
  }
}
