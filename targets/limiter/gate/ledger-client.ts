/**
 * Submits operations to the ledger, where retries are deduplicated. Operations that arrive while a command is
 * in flight are batched into the next one. It retries indefinitely, although the client may give up first.
 * Those retries are the probes of its circuit breaker, which rejects all other operations while it is open.
 */
import { type Env, type NodeId, Reader, Writer } from '../../../src/index.ts';
import { Caller, type RaftMessage } from '../../raft/system.ts';
import { CircuitBreaker } from '../../shared/circuit-breaker.ts';
import { type LedgerOp, ledgerCommand, type OpResult, opResults } from '../durable/ledger.ts';

/** Longer than an election. */
const TIMEOUT_MS = 1000;

/** `unavailable`: the operation was never sent. */
export type OnResult = (result: OpResult | 'unknown' | 'unavailable') => void;

interface Waiting {
  readonly op: LedgerOp;
  readonly done: OnResult;
}

export class LedgerClient {
  readonly breaker: CircuitBreaker;
  readonly #env: Env<RaftMessage>;
  readonly #caller: Caller;
  #waiting: Waiting[] = [];
  #isInFlight = false;

  /** `incarnation` is unique to this incarnation of the node. */
  constructor(env: Env<RaftMessage>, incarnation: number) {
    this.breaker = new CircuitBreaker({
      store: 'ledger',
      timeoutMs: TIMEOUT_MS,
      log: (event) => env.log(event),
    });
    this.#env = env;
    this.#caller = new Caller(env, env.id, incarnation);
  }

  add(op: LedgerOp, done: OnResult): void {
    if (this.breaker.isOpen) done('unavailable');
    else this.#waiting.push({ op, done });
  }

  tick(): void {
    const nowMs = this.#env.monotonic();
    if (this.#isInFlight) this.breaker.onCall(nowMs);
    this.breaker.tick(nowMs);
    if (this.breaker.isOpen) for (const { done } of this.#waiting.splice(0)) done('unavailable');
  }

  endTurn(): void {
    if (this.#isInFlight || this.#waiting.length === 0) return;
    const nowMs = this.#env.monotonic();
    let count = 0;
    while (count < this.#waiting.length && this.breaker.tryCall(nowMs)) count++;
    if (count === 0) return;
    const batch = this.#waiting.splice(0, count);
    const writer = new Writer();
    ledgerCommand.encode({ kind: 'ops', ops: batch.map(({ op }) => op) }, writer);
    this.#isInFlight = true;
    this.#caller.command(writer.bytesCopy(), (body) => {
      this.#isInFlight = false;
      this.breaker.onSuccess();
      const results = body === null ? [] : opResults.decode(new Reader(body));
      for (const [i, { done }] of batch.entries()) done(results[i] ?? 'unknown');
    });
  }

  /** Stops retrying. Operations that were already sent may still take effect. */
  close(): void {
    this.#waiting = [];
    this.#caller.cancel();
  }

  onMessage(from: NodeId, message: RaftMessage): void {
    if (message.kind === 'reply') this.#caller.onReply(from, message);
  }
}
