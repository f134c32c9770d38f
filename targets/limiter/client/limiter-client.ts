/**
 * The client library. Requests that arrive while two messages are in flight are batched into the next one. If
 * a node does not respond, the client fails over to another. A retried request may be charged twice, but the
 * limit is never exceeded.
 */

import { assert, BadInputError, type Env, type NodeId } from '../../../src/index.ts';
import { Timers } from '../../shared/timers.ts';
import { isLongLived } from '../limits.ts';
import type { Message } from '../messages.ts';
import { PendingRequests } from '../pending-requests.ts';
import { type Claim, type Decision, type PermitRequest, requestError } from '../requests.ts';

/** Timeout before failing over to the next node. */
const ATTEMPT_TIMEOUT_MS = 600;
/** Overall deadline for a request. */
const DEADLINE_MS = 3000;
const TICK_MS = 50;
const IN_FLIGHT_MAX = 2;

export interface TakeOptions {
  readonly cost: number;
  readonly claims: readonly Claim[];
  /** See `PermitRequest`. Defaults to false. */
  readonly mayShare?: boolean;
}

interface Pending {
  readonly request: TakeOptions;
  readonly done: (decision: Decision) => void;
  readonly sinceMs: number;
  sentMs: number;
  /** The last attempt was answered `unavailable`, so it charged no quota and is safe to retry. */
  isRejected: boolean;
}

export class LimiterClient {
  readonly #env: Env<Message>;
  readonly #timers: Timers;
  #node: number;
  readonly #pending = new PendingRequests<Pending>(1);
  #toSend: number[] = [];
  /** Number of messages in flight. */
  #inFlight = 0;
  #isTicking = false;
  #isClosed = false;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#timers = new Timers(env);
    this.#node = env.nodes.indexOf(node);
  }

  /** Throws `BadInputError` if the request could never be granted. */
  take(request: TakeOptions, done: (decision: Decision) => void): void {
    const reason = requestError(request);
    if (reason !== null) throw new BadInputError('bad-argument', reason);
    const nowMs = this.#env.monotonic();
    this.#toSend.push(this.#pending.add({ request, done, sinceMs: nowMs, sentMs: nowMs, isRejected: false }));
    if (this.#inFlight < IN_FLIGHT_MAX) this.#send();
    if (!this.#isTicking) this.#scheduleTick();
    assert(this.#isTicking, 'a pending request needs a timer');
    assert(
      this.#toSend.length === 0 || this.#inFlight >= IN_FLIGHT_MAX,
      'only a full pipeline delays a request',
    );
  }

  #scheduleTick(): void {
    assert(!this.#isTicking, 'a client has one timer');
    this.#isTicking = true;
    this.#timers.after(TICK_MS, this.#tick);
  }

  readonly #tick = (): void => {
    this.#isTicking = false;
    if (this.#isClosed || this.#pending.size === 0) return;
    const nowMs = this.#env.monotonic();
    const late = this.#pending.ids(({ sentMs }) => nowMs - sentMs >= ATTEMPT_TIMEOUT_MS);
    if (late.length > 0) this.#failOver();
    for (const id of late) this.#retry(id, nowMs);
    this.#inFlight = 0;
    this.#send();
    // A callback that made a new request has already started the timer.
    if (!this.#isTicking) this.#scheduleTick();
    assert(this.#isTicking && this.#toSend.length === 0, 'a tick sends all retries and schedules the next');
  };

  /** Retries or gives up. A request that may already have been charged to a quota is never resent. */
  #retry(id: number, nowMs: number): void {
    const pending = this.#pending.get(id);
    // The callback of an earlier request may have closed the client.
    if (pending === undefined) return;
    assert(
      pending.sentMs < nowMs && (pending.isRejected || nowMs - pending.sinceMs >= ATTEMPT_TIMEOUT_MS),
      'a request is retried only after a rejection or a timeout',
    );
    const isLate = nowMs - pending.sinceMs >= DEADLINE_MS;
    const isQuota = pending.request.claims.some(({ limit }) => isLongLived(limit));
    if (isLate) this.#end(pending, { id, outcome: isQuota ? 'unknown' : 'unavailable', retryMs: 0 }, nowMs);
    else if (!isQuota || pending.isRejected) {
      pending.isRejected = false;
      pending.sentMs = nowMs;
      this.#toSend.push(id);
    }
  }

  #failOver(): void {
    this.#node = (this.#node + 1) % this.#env.nodes.length;
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind !== 'taken') return;
    this.#inFlight = Math.max(0, this.#inFlight - 1);
    const nowMs = this.#env.monotonic();
    for (const decision of message.items) {
      const pending = this.#pending.get(decision.id);
      if (pending !== undefined) this.#onDecision(pending, decision, nowMs);
    }
    this.#send();
    assert(this.#toSend.length === 0, 'a reply releases the delayed requests');
  }

  /** A partitioned node replies `unavailable`, so the request is retried on another node. */
  #onDecision(pending: Pending, decision: Decision, nowMs: number): void {
    if (decision.outcome === 'unavailable' && nowMs - pending.sinceMs < DEADLINE_MS) {
      pending.sentMs = nowMs - ATTEMPT_TIMEOUT_MS;
      pending.isRejected = true;
      return;
    }
    this.#end(pending, decision, nowMs);
  }

  #end(pending: Pending, decision: Decision, nowMs: number): void {
    this.#pending.delete(decision.id);
    assert(this.#pending.get(decision.id) === undefined, 'a request ends once');
    assert(
      decision.outcome !== 'unavailable' || nowMs - pending.sinceMs >= DEADLINE_MS,
      'a request is retried until its deadline',
    );
    pending.done(decision);
  }

  #send(): void {
    assert(this.#inFlight >= 0, 'no more replies count than messages were sent');
    if (this.#toSend.length === 0) return;
    this.#inFlight++;
    const items: PermitRequest[] = [];
    for (const id of this.#toSend) {
      const request = this.#pending.get(id)?.request;
      if (request !== undefined)
        items.push({ id, cost: request.cost, mayShare: request.mayShare ?? false, claims: request.claims });
    }
    this.#toSend = [];
    this.#env.send(this.#env.nodes[this.#node]!, { kind: 'take', items });
  }

  close(): void {
    this.#timers.cancelAll();
    this.#isClosed = true;
    this.#pending.clear();
  }
}
