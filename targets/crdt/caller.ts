/**
 * The client side of the protocol. Sends requests to the node in the client's region, and fails over to the
 * others. Reads are retried on timeout. An update that times out may have taken effect, so it is not retried.
 */
import type { Completion, Env, NodeId, Timer } from '../../src/index.ts';
import { joined, NOTHING_SEEN, type VersionVector } from '../shared/version-vector.ts';
import type { Message } from './messages.ts';
import type { Command, Reply } from './requests.ts';

/** Timeouts for one attempt. */
const READ_TIMEOUT_MS = 500;
const UPDATE_TIMEOUT_MS = 2000;
/** Backoff after a `behind` reply. */
const BACKOFF_MS = 50;
const ATTEMPTS_MAX = 12;

export type ToCompletion = (reply: Reply, node: NodeId) => Completion;

export interface CallerOptions {
  readonly keepsSession?: boolean;
  /** The first session token. With null, replies carry no version vector. */
  readonly token?: VersionVector | null;
}

interface PendingCall {
  readonly commands: readonly Command[];
  readonly isRead: boolean;
  readonly toCompletion: ToCompletion;
  readonly done: (completion: Completion) => void;
  attempts: number;
}

export class Caller {
  readonly #env: Env<Message>;
  /** The node in the client's region. */
  readonly #home: number;
  #node: number;
  readonly #keepsSession: boolean;
  #session: VersionVector | null;
  #lastId = 0;
  #pending: PendingCall | null = null;
  #timer: Timer | null = null;

  /** With a session, the client never reads state older than it has already seen, on any node. */
  constructor(
    env: Env<Message>,
    node: NodeId,
    { keepsSession = false, token = NOTHING_SEEN }: CallerOptions = {},
  ) {
    this.#env = env;
    this.#home = env.nodes.indexOf(node);
    this.#node = this.#home;
    this.#keepsSession = keepsSession;
    this.#session = token;
  }

  /** Only one call may be in flight. `toCompletion` converts the reply to a completion. */
  call(
    commands: readonly Command[],
    done: (completion: Completion) => void,
    toCompletion: ToCompletion,
  ): void {
    const isRead = commands.every(({ f }) => f === 'read');
    this.#pending = { commands, isRead, toCompletion, done, attempts: 0 };
    this.#node = this.#home;
    this.#attempt();
  }

  readonly #attempt = (): void => {
    const { commands, isRead } = this.#pending!;
    if (this.#pending!.attempts++ === ATTEMPTS_MAX) {
      this.#end({ type: 'fail', error: 'unavailable' });
      return;
    }
    if (isRead) this.#wait(READ_TIMEOUT_MS, this.#failOver);
    else this.#wait(UPDATE_TIMEOUT_MS, () => this.#end({ type: 'info', error: 'timeout' }));
    const items = [{ id: ++this.#lastId, commands, session: this.#session }];
    this.#env.send(this.#env.nodes[this.#node]!, { kind: 'requests', items });
  };

  readonly #failOver = (): void => {
    this.#node = (this.#node + 1) % this.#env.nodes.length;
    this.#attempt();
  };

  onMessage(from: NodeId, message: Message): void {
    if (message.kind !== 'replies' || this.#pending === null) return;
    const reply = message.items.find(({ id }) => id === this.#lastId);
    if (reply === undefined) return;
    if (reply.status === 'behind') this.#wait(BACKOFF_MS, this.#failOver);
    else if (reply.status === 'rejected') this.#end({ type: 'fail', error: 'malformed-request' });
    else {
      if (this.#keepsSession) this.#session = joined(this.#session ?? NOTHING_SEEN, reply.seen);
      this.#end(this.#pending.toCompletion(reply, from));
    }
  }

  #wait(ms: number, then: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#env.after(ms, then);
  }

  #end(completion: Completion): void {
    const { done } = this.#pending!;
    this.close();
    done(completion);
  }

  close(): void {
    this.#pending = null;
    this.#timer?.cancel();
  }
}
