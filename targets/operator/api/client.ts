/**
 * Client for the bundled API servers. Reads are retried until a server responds. A write that times out is
 * not retried, since its outcome is unknown: the caller must re-read and decide again.
 */
import { type Env, type NodeId, scopedEnv, type Timer } from '../../../src/index.ts';
import { Timers } from '../../shared/timers.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';
import type { ApiMessage } from './messages.ts';
import {
  type Api,
  type ApiResponse,
  type Call,
  type Change,
  type Fence,
  type OnResponse,
  type Query,
  rejection,
} from './requests.ts';
import { WATCH_MS } from './server.ts';

type ClientEnv = Pick<Env<ApiMessage>, 'id' | 'nodes' | 'random' | 'monotonic' | 'send' | 'after'>;

/** Default timeout for one attempt. It is short, because a lease must be renewed in time. */
const ATTEMPT_MS = 500;
/** Delay before trying the next server when there is no leader hint. */
const BACKOFF_MS = 40;
/** Overall deadline, after which the call fails. */
const DEADLINE_MS = 3000;
const ID_RANGE = 0x1_0000_0000_0000;

interface Pending {
  readonly call: Call;
  readonly done: OnResponse;
  readonly untilMs: number;
  timer: Timer | null;
}

interface ClientOptions {
  readonly node: NodeId;
  readonly by: string;
  readonly attemptMs?: number;
}

export class ApiClient implements Api {
  readonly #env: ClientEnv;
  readonly #by: string;
  readonly #attemptMs: number;
  /** The server to try first: normally the last one that responded. */
  #node: NodeId;
  /**
   * Request ids start at a random value, so a restarted node cannot match a response to an earlier request.
   */
  #id: number;
  readonly #pending = new Map<number, Pending>();
  readonly #backoffs: Timers;

  constructor(env: ClientEnv, options: ClientOptions) {
    this.#env = env;
    this.#backoffs = new Timers(env);
    this.#node = options.node;
    this.#by = options.by;
    this.#attemptMs = options.attemptMs ?? ATTEMPT_MS;
    this.#id = env.random.int(ID_RANGE);
  }

  query(query: Query, done: OnResponse): void {
    this.#begin({ kind: 'query', by: this.#by, query }, done);
  }

  change(change: Change, done: OnResponse, fence: Fence | null = null): void {
    this.#begin({ kind: 'change', by: this.#by, change, fence }, done);
  }

  #begin(call: Call, done: OnResponse): void {
    this.#try({ call, done, untilMs: this.#env.monotonic() + DEADLINE_MS, timer: null });
  }

  #try(pending: Pending): void {
    const id = ++this.#id;
    const { call } = pending;
    this.#pending.set(id, pending);
    const waitMs = call.kind === 'query' && call.query.kind === 'watch' ? WATCH_MS : 0;
    pending.timer = this.#env.after(waitMs + this.#attemptMs, () => this.#onTimeout(id, pending));
    this.#env.send(this.#node, { kind: 'call', id, call });
  }

  #onTimeout(id: number, pending: Pending): void {
    this.#pending.delete(id);
    this.#node = this.#nodeAfter(this.#node);
    const isOver = pending.call.kind === 'change' || this.#env.monotonic() >= pending.untilMs;
    if (isOver) pending.done(rejection('Lost', 'no API server responded'));
    else this.#try(pending);
  }

  #nodeAfter(node: NodeId): NodeId {
    const { nodes } = this.#env;
    return nodes[(nodes.indexOf(node) + 1) % nodes.length]!;
  }

  onResponse(id: number, result: ApiResponse): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    this.#pending.delete(id);
    pending.timer?.cancel();
    const isUnavailable = result.kind === 'rejection' && result.reason === 'ServiceUnavailable';
    if (!isUnavailable || this.#env.monotonic() >= pending.untilMs) pending.done(result);
    else this.#redirect(pending, result.leader);
  }

  #redirect(pending: Pending, leader: NodeId): void {
    const isHint = leader !== '' && leader !== this.#node;
    this.#node = isHint ? leader : this.#nodeAfter(this.#node);
    this.#backoffs.after(isHint ? 0 : BACKOFF_MS, () => this.#try(pending));
  }

  /** Drops all pending calls without running their callbacks. */
  close(): void {
    for (const { timer } of this.#pending.values()) timer?.cancel();
    this.#pending.clear();
    this.#backoffs.cancelAll();
  }
}

/** A client outside the cluster, identified by its own id. It tries `node` first. */
export function apiClientOf(env: Env<Message>, node: NodeId): ApiClient {
  const wrap = (message: ApiMessage): Message => ({ kind: 'api', message });
  return new ApiClient(scopedEnv(env, { files: '', wrap }), {
    node,
    by: env.id,
    attemptMs: settingsOf(env).clientTimeoutMs,
  });
}
