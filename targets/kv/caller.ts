/**
 * The client side of the protocol. It tries nodes in turn until one responds. A rejected request had no
 * effect and is retried. A write that times out is not retried, because it might then be applied twice.
 */
import type { Completion, Env, NodeId, Timer } from '../../src/index.ts';
import { NOTHING_SEEN } from '../shared/version-vector.ts';
import { collidingNames, twinNames } from './clients/key-names.ts';
import type { Message } from './messages.ts';
import type { Reply, Request } from './requests.ts';

/** Timeouts. The write timeout is longer than the coordinator's own quorum timeout. */
const READ_MS = 300;
const WRITE_MS = 1500;
/** Delay after a rejection. */
const PAUSE_MS = 50;
/** Passes over all nodes before the request fails as rejected. */
const ROUNDS = 2;
const KEY_NAMES: Readonly<Record<string, typeof twinNames>> = { colliding: collidingNames, twins: twinNames };

export type NewRequest = Omit<Request, 'id'>;

/** A read with R = 1. */
export const READ: Omit<NewRequest, 'key'> = {
  f: 'get',
  replicas: 1,
  context: NOTHING_SEEN,
  value: new Uint8Array(0),
  session: null,
  staleMs: null,
};

/** The replies in request order, `rejected` (no effect), or `timeout` (unknown effect). */
export type Outcome = readonly Reply[] | 'rejected' | 'timeout';

interface PendingCall {
  readonly requests: readonly NewRequest[];
  /** One per request. Requests without a reply are resent. */
  readonly replies: (Reply | undefined)[];
  readonly done: (outcome: Outcome) => void;
  /** The id of the first request in the current attempt. Each attempt uses new ids. */
  firstId: number;
  attempts: number;
  /** The number of requests without a reply. */
  outstanding: number;
}

export class Caller {
  readonly #env: Env<Message>;
  readonly #nameOf: (key: string) => string;
  #node: number;
  /**
   * If set, each call starts at this node, until it has served a request or timed out. The ring's leader is
   * ready before the other nodes, so all clients may otherwise settle on the leader.
   */
  #home: number | null;
  #lastId = 0;
  #call: PendingCall | null = null;
  #timer: Timer | null = null;

  /** `prefersOwnNode` is for a workload that needs writes on several replicas. */
  constructor(env: Env<Message>, node: NodeId, { prefersOwnNode = false } = {}) {
    this.#env = env;
    this.#nameOf = KEY_NAMES[String(env.settings.keyNames)]?.() ?? String;
    this.#node = env.nodes.indexOf(node);
    this.#home = prefersOwnNode ? this.#node : null;
  }

  /** Sends one write or several reads. Only one call may be in flight. */
  send(requests: readonly NewRequest[], done: (outcome: Outcome) => void): void {
    const replies = requests.map(() => undefined);
    this.#node = this.#home ?? this.#node;
    this.#call = { requests, replies, done, firstId: 0, attempts: 0, outstanding: requests.length };
    this.#attempt();
  }

  readonly #attempt = (): void => {
    const call = this.#call!;
    if (call.attempts++ >= ROUNDS * this.#env.nodes.length) {
      this.#end('rejected');
      return;
    }
    if (call.requests[0]!.f === 'get') this.#wait(READ_MS, this.#onReadTimeout);
    else this.#wait(WRITE_MS, () => this.#end('timeout'));
    call.firstId = this.#lastId + 1;
    const requests = call.requests.map((request) => ({
      ...request,
      key: this.#nameOf(request.key),
      id: ++this.#lastId,
    }));
    const items = requests.filter((_, i) => call.replies[i] === undefined);
    this.#env.send(this.#env.nodes[this.#node]!, { kind: 'requests', items });
  };

  readonly #onReadTimeout = (): void => {
    if (this.#node === this.#home) this.#home = null;
    this.#tryNext();
  };

  readonly #tryNext = (): void => {
    this.#node = (this.#node + 1) % this.#env.nodes.length;
    this.#attempt();
  };

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind === 'replies') for (const reply of message.items) this.#onReply(reply);
  }

  #onReply(reply: Reply): void {
    const call = this.#call;
    const index = reply.id - (call?.firstId ?? 0);
    if (call === null || index < 0 || call.replies[index] !== undefined) return;
    if (reply.status === 'unavailable') {
      this.#wait(PAUSE_MS, this.#tryNext);
      return;
    }
    if (this.#node === this.#home) this.#home = null;
    call.replies[index] = reply;
    if (--call.outstanding === 0) this.#end(call.replies as readonly Reply[]);
  }

  #wait(ms: number, then: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#env.after(ms, then);
  }

  #end(outcome: Outcome): void {
    const { done } = this.#call!;
    this.close();
    done(outcome);
  }

  close(): void {
    this.#call = null;
    this.#timer?.cancel();
  }
}

/** Maps a call's outcome to a completion. Only a rejection is a definite failure. */
export function completionOf(outcome: Outcome): Completion {
  if (outcome === 'rejected') return { type: 'fail', error: 'unavailable' };
  const isDone = outcome !== 'timeout' && outcome.every(({ status }) => status === 'ok');
  return isDone ? { type: 'ok' } : { type: 'info', error: 'timeout' };
}
