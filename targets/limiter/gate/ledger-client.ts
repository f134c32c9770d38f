/**
 * Submits operations to the ledger, where retries are deduplicated. Operations that arrive while a command is
 * in flight are batched into the next one. It retries indefinitely, although the client may give up first.
 */
import { type Env, type NodeId, Reader, Writer } from '../../../src/index.ts';
import { Caller, type RaftMessage } from '../../raft/system.ts';
import { type LedgerOp, ledgerCommand, type OpResult, opResults } from '../durable/ledger.ts';

/** A null verdict means that the outcome is unknown. */
export type OnResult = (result: OpResult | null) => void;

interface Waiting {
  readonly op: LedgerOp;
  readonly done: OnResult;
}

export class LedgerClient {
  readonly #caller: Caller;
  #waiting: Waiting[] = [];
  #isInFlight = false;

  /** `incarnation` is unique to this incarnation of the node. */
  constructor(env: Env<RaftMessage>, incarnation: number) {
    this.#caller = new Caller(env, env.id, incarnation);
  }

  add(op: LedgerOp, done: OnResult): void {
    this.#waiting.push({ op, done });
  }

  endTurn(): void {
    if (this.#isInFlight || this.#waiting.length === 0) return;
    const batch = this.#waiting;
    const writer = new Writer();
    ledgerCommand.encode({ kind: 'ops', ops: batch.map(({ op }) => op) }, writer);
    this.#waiting = [];
    this.#isInFlight = true;
    this.#caller.command(writer.bytesCopy(), (body) => {
      this.#isInFlight = false;
      const results = body === null ? [] : opResults.decode(new Reader(body));
      for (const [i, { done }] of batch.entries()) done(results[i] ?? null);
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
