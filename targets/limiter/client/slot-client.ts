/**
 * The client library for concurrency limits. Each hold has a unique id, so a request can be retried on any
 * node. The lease runs from the first attempt: the holder must finish within `leaseMs` of it.
 */

import { assert, type Env, type NodeId } from '../../../src/index.ts';
import { Timers } from '../../shared/timers.ts';
import type { LedgerOp } from '../durable/ledger.ts';
import type { Message } from '../messages.ts';
import type { Decision } from '../requests.ts';

const ATTEMPT_TIMEOUT_MS = 600;
const BACKOFF_MS = 50;

/**
 * `denied`: no slot became free in time. `unknown`: an attempt had no definite result, so the slot may be
 * held until its lease expires.
 */
export type SlotOutcome = 'granted' | 'denied' | 'unknown';

interface Pending {
  readonly op: LedgerOp;
  readonly done: (outcome: SlotOutcome) => void;
  readonly untilMs: number;
  /** An earlier attempt may have taken effect. */
  isUncertain: boolean;
}

export class SlotClient {
  readonly #env: Env<Message>;
  readonly #timers: Timers;
  #node: number;
  #id = 0;
  #pending: Pending | null = null;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#timers = new Timers(env);
    this.#node = env.nodes.indexOf(node);
  }

  /** Runs one acquire or release at a time, retrying for up to `waitMs`. */
  do(op: LedgerOp, waitMs: number, done: (outcome: SlotOutcome) => void): void {
    this.#pending = { op, done, untilMs: this.#env.monotonic() + waitMs, isUncertain: false };
    this.#send();
  }

  #send(): void {
    const pending = this.#pending;
    if (pending === null) return;
    const id = ++this.#id;
    this.#env.send(this.#env.nodes[this.#node]!, { kind: 'op', id, op: pending.op });
    this.#timers.after(ATTEMPT_TIMEOUT_MS, () => {
      if (this.#pending !== pending || id !== this.#id) return;
      pending.isUncertain = true;
      this.#failOver();
      this.#retry(pending);
    });
  }

  #failOver(): void {
    this.#node = (this.#node + 1) % this.#env.nodes.length;
  }

  #retry(pending: Pending): void {
    if (this.#env.monotonic() < pending.untilMs) this.#send();
    else this.#end(pending.isUncertain ? 'unknown' : 'denied');
  }

  #end(outcome: SlotOutcome): void {
    const done = this.#pending?.done;
    const isDue = this.#env.monotonic() >= (this.#pending?.untilMs ?? 0);
    assert(outcome === 'granted' || isDue, 'an operation is retried until its deadline');
    assert(outcome !== 'denied' || this.#pending?.op.kind !== 'release', 'a release is never denied');
    this.#pending = null;
    done?.(outcome);
  }

  onMessage(message: Message): void {
    if (message.kind === 'op-result' && message.decision.id === this.#id) this.#onDecision(message.decision);
  }

  #onDecision({ outcome }: Decision): void {
    const pending = this.#pending;
    if (pending === null) return;
    if (outcome === 'granted') this.#end('granted');
    else {
      if (outcome !== 'denied') pending.isUncertain = true;
      if (outcome === 'unavailable') this.#failOver();
      this.#id++;
      this.#timers.after(BACKOFF_MS, () => {
        if (this.#pending === pending) this.#retry(pending);
      });
    }
  }

  close(): void {
    this.#timers.cancelAll();
    this.#pending = null;
  }
}
