/**
 * The entry point for requests. It grants from leased tokens immediately and forwards everything else to the
 * coordinator, in one message per turn. If the coordinator does not respond, a request is rejected or, with
 * `mayShare`, decided by the local fallback: after a timeout, or at once while the circuit breaker is open.
 */

import { type Env, type NodeId, scopedEnv } from '../../../src/index.ts';
import type { RaftMessage } from '../../raft/system.ts';
import { CircuitBreaker } from '../../shared/circuit-breaker.ts';
import type { Backlog } from '../../shared/drained.ts';
import type { LedgerOp } from '../durable/ledger.ts';
import { isLongLived } from '../limits.ts';
import type { Message } from '../messages.ts';
import { PendingRequests } from '../pending-requests.ts';
import { type Claim, type Decision, type PermitRequest, requestError } from '../requests.ts';
import { configOf, TICK_MS } from '../settings.ts';
import { type FallbackOptions, LocalFallback } from './fallback.ts';
import { LeasedTokens, type LeasedTokensConfig } from './leased-tokens.ts';
import { LedgerClient } from './ledger-client.ts';

/** How long a request waits for the coordinator before it is rejected, or decided by the fallback. */
const COORDINATOR_TIMEOUT_MS = 400;
const FALLBACK_TIMEOUT_MS = 150;
/**
 * Further requests are rejected at once. A longer queue would delay the gate's lease renewals past their
 * timeout, and without a lease every request joins the queue.
 */
export const PENDING_MAX = 16_384;
const ID_RANGE = 0x1000_0000_0000;

export interface GateConfig extends LeasedTokensConfig, FallbackOptions {}

/** Builds the configuration from the settings. Each incarnation of a gate gets its own range of ids. */
export function gateConfigOf(env: Env<Message>): GateConfig {
  const { hotPerS, ...settings } = configOf(env);
  return {
    ...settings,
    hotPermits: (hotPerS * TICK_MS) / 1000,
    nodes: env.nodes.length,
    firstNumber: 1 + env.random.int(ID_RANGE),
  };
}

/** The environment of the node or client that embeds the gate. */
export type GateEnv = Env<Message>;

const RAFT_PART = {
  files: 'ledger-',
  wrap: (message: RaftMessage): Message => ({ kind: 'raft', message }),
} as const;

/** The gate's collaborators, which planted bugs replace. */
export interface GateParts {
  readonly tokens: LeasedTokens;
  readonly fallback: LocalFallback;
  readonly ledger: LedgerClient;
}

export type OnDecision = (decision: Decision) => void;

interface Pending {
  readonly request: PermitRequest;
  readonly done: OnDecision;
  readonly sinceMs: number;
}

function isQuotaClaim({ limit }: Claim): boolean {
  return isLongLived(limit);
}

function unavailable({ id }: PermitRequest): Decision {
  return { id, outcome: 'unavailable', retryMs: 0 };
}

export class Gate {
  readonly #env: GateEnv;
  protected readonly tokens: LeasedTokens;
  readonly #fallback: LocalFallback;
  readonly #ledger: LedgerClient;
  /** Requests that await the coordinator's decision, by gate-local id. */
  readonly #pending: PendingRequests<Pending>;
  #toSend: number[] = [];
  #coordinator: NodeId = '';
  readonly #breaker: CircuitBreaker;
  #nextProbeMs = 0;

  constructor(env: GateEnv, config: GateConfig, overrides: Partial<GateParts> = {}) {
    this.#env = env;
    this.tokens = overrides.tokens ?? new LeasedTokens(config);
    this.#fallback = overrides.fallback ?? new LocalFallback(config, env.monotonic());
    this.#ledger = overrides.ledger ?? new LedgerClient(scopedEnv(env, RAFT_PART), config.firstNumber);
    this.#pending = new PendingRequests(config.firstNumber + 1);
    this.#breaker = new CircuitBreaker({
      store: 'coordinator',
      timeoutMs: COORDINATOR_TIMEOUT_MS,
      log: (event) => env.log(event),
    });
  }

  take(request: PermitRequest, done: OnDecision): void {
    if (requestError(request) === null) this.takeValid(request, done);
    else done({ id: request.id, outcome: 'impossible', retryMs: 0 });
  }

  /** Like `take`, for callers that have already checked `requestError`. */
  takeValid(request: PermitRequest, done: OnDecision): void {
    if (!request.claims.some(isQuotaClaim)) this.takeShortLived(request, done);
    // Before the short-lived limits are charged, or the client's retries would drain them.
    else if (this.#ledger.breaker.isOpen) done(unavailable(request));
    else this.takeWithQuota(request, request.claims.filter(isQuotaClaim), done);
  }

  /**
   * Charges the short-lived limits before the quotas. If a quota then rejects the request, those limits soon
   * refill. In the opposite order, a quota would be charged for a request that was never admitted.
   */
  protected takeWithQuota(request: PermitRequest, quotas: readonly Claim[], done: OnDecision): void {
    const shortLived = request.claims.filter((claim) => !quotas.includes(claim));
    if (shortLived.length === 0) this.charge(request, quotas, done);
    else
      this.takeShortLived({ ...request, claims: shortLived }, (decision) => {
        if (decision.outcome === 'granted') this.charge(request, quotas, done);
        else done(decision);
      });
  }

  protected charge({ id, cost }: PermitRequest, claims: readonly Claim[], done: OnDecision): void {
    this.submit({ kind: 'charge', cost, claims }, (decision) => done({ id, ...decision }));
  }

  /** For a gate that is embedded in a client, and so ends before its process does. */
  close(): void {
    this.#ledger.close();
  }

  /** Submits an operation to the ledger: a quota charge, or the acquire or release of a slot. */
  submit(op: LedgerOp, done: (decision: Omit<Decision, 'id'>) => void): void {
    this.#ledger.add(op, (result) => {
      if (typeof result === 'string') done({ outcome: result, retryMs: 0 });
      else done({ outcome: result.isGranted ? 'granted' : 'denied', retryMs: result.retryMs });
    });
  }

  protected takeShortLived(request: PermitRequest, done: OnDecision): void {
    const nowMs = this.#env.monotonic();
    if (this.tokens.spend(request, nowMs)) done({ id: request.id, outcome: 'granted', retryMs: 0 });
    else if (this.#breaker.isOpen && this.#toSend.length >= this.#breaker.permits)
      done(this.#decideAlone(request, nowMs));
    else if (this.#pending.size >= PENDING_MAX) done(unavailable(request));
    else {
      // Without a coordinator nothing is sent, but that is a failure too.
      this.#breaker.onCall(nowMs);
      this.#toSend.push(this.#pending.add({ request, done, sinceMs: nowMs }));
    }
  }

  #decideAlone(request: PermitRequest, nowMs: number): Decision {
    return request.mayShare ? this.#fallback.decide(request, nowMs) : unavailable(request);
  }

  /** Sets the presumed coordinator; '' (unknown) is ignored. Pending requests are resent to a new one. */
  follow(coordinator: NodeId): void {
    if (coordinator === '' || coordinator === this.#coordinator) return;
    this.#coordinator = coordinator;
    this.#toSend = this.#pending.ids();
    this.#breaker.allowProbe();
  }

  endTurn(): void {
    this.#ledger.endTurn();
    if (this.#coordinator === '') return;
    if (this.#toSend.length > 0 && this.#breaker.permits > 0) this.#forward();
    if (this.tokens.isReportDue) this.#report();
  }

  /** Requests that the breaker holds back stay in the queue. */
  #forward(): void {
    const nowMs = this.#env.monotonic();
    const items: PermitRequest[] = [];
    let count = 0;
    for (const id of this.#toSend) {
      const request = this.#pending.get(id)?.request;
      if (request !== undefined) {
        if (!this.#breaker.tryCall(nowMs)) break;
        items.push({ id, cost: request.cost, mayShare: request.mayShare, claims: request.claims });
      }
      count++;
    }
    this.#toSend = this.#toSend.slice(count);
    if (items.length > 0) this.#env.send(this.#coordinator, { kind: 'decide', items });
  }

  /** Runs every `TICK_MS`: updates demand, renews the lease and times out pending requests. */
  tick(): void {
    const nowMs = this.#env.monotonic();
    this.tokens.tick();
    this.#report();
    this.#fallback.tick(nowMs);
    this.#breaker.tick(nowMs);
    this.#ledger.tick();
    const isLate = ({ request, sinceMs }: Pending) =>
      nowMs - sinceMs >= (request.mayShare ? FALLBACK_TIMEOUT_MS : COORDINATOR_TIMEOUT_MS);
    for (const id of this.#pending.ids(isLate)) {
      const { request, done } = this.#pending.get(id)!;
      this.#pending.delete(id);
      done(this.#decideAlone(request, nowMs));
    }
    this.#toSend = this.#toSend.filter((id) => this.#pending.get(id) !== undefined);
  }

  /** Requests are the breaker's probes. Without any, an empty one shows whether the isolation has ended. */
  probeIfIdle(): void {
    const nowMs = this.#env.monotonic();
    const isIdle = this.#breaker.isFailing && !this.#breaker.isOpen && this.#pending.size === 0;
    if (!isIdle || this.#coordinator === '' || nowMs < this.#nextProbeMs) return;
    this.#nextProbeMs = nowMs + COORDINATOR_TIMEOUT_MS;
    this.#env.send(this.#coordinator, { kind: 'decide', items: [] });
  }

  #report(): void {
    const report = this.tokens.report(this.#env.monotonic());
    if (report !== null && this.#coordinator !== '')
      this.#env.send(this.#coordinator, { kind: 'report', report });
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'raft') this.#ledger.onMessage(from, message.message);
    else if (message.kind === 'not-leader') this.follow(message.leader);
    else if (message.kind === 'grant') this.tokens.onGrant(message.grant, this.#env.monotonic());
    else if (message.kind === 'decided') {
      this.#breaker.onSuccess();
      for (const decision of message.items) this.#onDecided(decision);
    }
  }

  #onDecided(decision: Decision): void {
    const pending = this.#pending.get(decision.id);
    if (pending === undefined) return;
    this.#pending.delete(decision.id);
    pending.done({ id: pending.request.id, outcome: decision.outcome, retryMs: decision.retryMs });
  }

  spendingSession(): number | null {
    return this.tokens.spendingSession(this.#env.monotonic());
  }

  /** For invariants. */
  backlog(): Backlog {
    return {
      'pending requests': this.#pending.size,
      'hot keys': this.tokens.status.hotKeys,
      'fallback budgets': this.#fallback.size,
    };
  }

  get status(): Readonly<Record<string, number | boolean>> {
    return {
      ...this.tokens.status,
      isAlone: this.#breaker.isFailing,
      coordinatorBreakerState: this.#breaker.metric,
      ledgerBreakerState: this.#ledger.breaker.metric,
    };
  }
}
