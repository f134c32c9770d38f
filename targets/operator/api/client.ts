/**
 * Asks the API servers. Questions are asked again until somebody answers; a change is sent once, as nobody
 * can know whether one without an answer has been made: whoever wants it has to look, and to decide anew.
 */
import { type Env, type NodeId, scopedEnv, type Timer } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import type { ApiMessage } from './messages.ts';
import {
  type Answer,
  type Answered,
  type Api,
  type Call,
  type Change,
  type Fence,
  type Question,
  refusal,
} from './requests.ts';
import { WATCH_MS } from './server.ts';

type ClientEnv = Pick<Env<ApiMessage>, 'id' | 'nodes' | 'random' | 'monotonic' | 'send' | 'after'>;

/** So long an answer is waited for. */
const ATTEMPT_MS = 500;
/** Pause before somebody else is asked who may lead. */
const PAUSE_MS = 40;
/** After this time the answer is that there is none. */
const PATIENCE_MS = 3000;
const NUMBERS = 0x1_0000_0000_0000;

interface Pending {
  readonly call: Call;
  readonly done: Answered;
  readonly untilMs: number;
  timer: Timer | null;
}

export class ApiClient implements Api {
  readonly #env: ClientEnv;
  readonly #by: string;
  /** Who answered last. */
  #node: NodeId;
  /** No two starts of a node have the same numbers, so that none takes the answer of another. */
  #id: number;
  readonly #pending = new Map<number, Pending>();

  constructor(env: ClientEnv, options: { readonly node: NodeId; readonly by: string }) {
    this.#env = env;
    this.#node = options.node;
    this.#by = options.by;
    this.#id = env.random.int(NUMBERS);
  }

  ask(question: Question, done: Answered): void {
    this.#begin({ kind: 'ask', by: this.#by, question }, done);
  }

  change(change: Change, done: Answered, fence: Fence | null = null): void {
    this.#begin({ kind: 'change', by: this.#by, change, fence }, done);
  }

  #begin(call: Call, done: Answered): void {
    this.#try({ call, done, untilMs: this.#env.monotonic() + PATIENCE_MS, timer: null });
  }

  #try(pending: Pending): void {
    const id = ++this.#id;
    const { call } = pending;
    this.#pending.set(id, pending);
    const waitMs = call.kind === 'ask' && call.question.kind === 'watch' ? WATCH_MS : 0;
    pending.timer = this.#env.after(waitMs + ATTEMPT_MS, () => this.#onSilence(id, pending));
    this.#env.send(this.#node, { kind: 'call', id, call });
  }

  #onSilence(id: number, pending: Pending): void {
    this.#pending.delete(id);
    this.#node = this.#nodeAfter(this.#node);
    const isOver = pending.call.kind === 'change' || this.#env.monotonic() >= pending.untilMs;
    if (isOver) pending.done(refusal('Lost', 'no API server has answered'));
    else this.#try(pending);
  }

  #nodeAfter(node: NodeId): NodeId {
    const { nodes } = this.#env;
    return nodes[(nodes.indexOf(node) + 1) % nodes.length]!;
  }

  onAnswer(id: number, answer: Answer): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    this.#pending.delete(id);
    pending.timer?.cancel();
    const isRefused = answer.kind === 'refusal' && answer.reason === 'ServiceUnavailable';
    if (!isRefused || this.#env.monotonic() >= pending.untilMs) pending.done(answer);
    else this.#askOther(pending, answer.leader);
  }

  #askOther(pending: Pending, leader: NodeId): void {
    const isHint = leader !== '' && leader !== this.#node;
    this.#node = isHint ? leader : this.#nodeAfter(this.#node);
    pending.timer = this.#env.after(isHint ? 0 : PAUSE_MS, () => this.#try(pending));
  }

  /** Answers no more. */
  close(): void {
    for (const { timer } of this.#pending.values()) timer?.cancel();
    this.#pending.clear();
  }
}

/** For somebody outside of the nodes, under his own name; it asks `node` first. */
export function apiClientOf(env: Env<Message>, node: NodeId): ApiClient {
  const wrap = (message: ApiMessage): Message => ({ kind: 'api', message });
  return new ApiClient(scopedEnv(env, { files: '', wrap }), { node, by: env.id });
}
