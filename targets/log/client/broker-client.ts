/**
 * The client's connection to the cluster. It caches topic metadata, routes requests to leaders, and retries
 * until it gets a reply or is closed. All requests are idempotent, so retries are safe.
 *
 * The timeout stays short while brokers are silent, for a fast failover. It grows when replies arrive late,
 * because retries would otherwise overload a slow broker further, and no reply would ever be in time.
 */
import type { Env, NodeId, Timer } from '../../../src/index.ts';
import { partitionFor } from '../coordinators/coordinator.ts';
import type { Message } from '../messages.ts';
import type { TopicState } from '../metadata/state.ts';
import type { ErrorCode, Reply, Request } from '../requests.ts';
import { settingsOf } from '../settings.ts';

const TIMEOUT_MIN_MS = 400;
/** The factor by which each fast reply shortens the timeout. */
const TIMEOUT_DECAY = 0.8;
const PAUSE_MS = 30;
const IDS = 0x100_0000_0000;

/** Errors that only mean "not now" or "not this broker". */
const RETRIABLE: readonly ErrorCode[] = ['not-leader', 'busy', 'too-few-replicas', 'unknown-partition'];

export type NewTopic = NonNullable<Extract<Request, { kind: 'topics' }>['create']>;

/** Resolves the broker id to send to; 0 if unknown. */
export type Destination = () => number;

/** `isCertain` is false if an earlier attempt may have taken effect. */
export type ReplyCallback = (reply: Reply, isCertain: boolean) => void;

interface Call {
  readonly request: Request;
  readonly destination: Destination;
  readonly done: ReplyCallback;
  /** Retriable errors that are returned to the caller instead. */
  readonly noRetry: readonly ErrorCode[];
  id: number;
  /** The ids of the attempts that timed out. */
  readonly earlier: number[];
  isCertain: boolean;
  /** When the latest attempt was sent, and its timeout. */
  sentMs: number;
  timeoutMs: number;
  timer: Timer;
}

export class BrokerClient {
  readonly env: Env<Message>;
  readonly #calls = new Set<Call>();
  readonly #topics = new Map<string, { state: TopicState; readonly create: NewTopic }>();
  #lastId: number;
  /** The broker used for metadata requests. */
  #node: number;
  #isRefreshing = false;
  #timeoutMs = TIMEOUT_MIN_MS;

  constructor(env: Env<Message>, node: NodeId) {
    this.env = env;
    this.#node = env.nodes.indexOf(node);
    this.#lastId = env.random.int(IDS);
  }

  readonly #anyBroker: Destination = () => this.#node + 1;

  /** Calls back once with the reply, unless `close` is called first. */
  request(
    destination: Destination,
    request: Request,
    done: ReplyCallback,
    noRetry: readonly ErrorCode[] = [],
  ): void {
    const call: Call = {
      request,
      destination,
      done,
      noRetry,
      id: 0,
      earlier: [],
      isCertain: true,
      sentMs: 0,
      timeoutMs: 0,
      timer: NO_TIMER,
    };
    this.#calls.add(call);
    this.#attempt(call);
  }

  /** Sends a request once and ignores the reply. Used at shutdown and for `acks: none`. */
  sendOnce(destination: Destination, request: Request): void {
    const node = destination();
    if (node > 0) this.env.send(this.env.nodes[node - 1]!, { kind: 'request', id: ++this.#lastId, request });
  }

  #attempt(call: Call): void {
    const node = call.destination();
    if (node === 0) {
      this.#refresh();
      this.#wait(call, PAUSE_MS, () => this.#attempt(call));
      return;
    }
    call.id = ++this.#lastId;
    call.sentMs = this.env.monotonic();
    call.timeoutMs = this.#timeoutMs;
    this.#awaitReply(call, call.timeoutMs + longPollMs(call.request));
    this.env.send(this.env.nodes[node - 1]!, { kind: 'request', id: call.id, request: call.request });
  }

  #awaitReply(call: Call, ms: number): void {
    this.#wait(call, ms, () => {
      const extensionMs = this.#timeoutMs - call.timeoutMs;
      if (extensionMs > 0) {
        call.timeoutMs = this.#timeoutMs;
        this.#awaitReply(call, extensionMs);
        return;
      }
      call.isCertain = false;
      call.earlier.push(call.id);
      this.#node = (this.#node + 1) % this.env.nodes.length;
      this.#refresh();
      this.#attempt(call);
    });
  }

  #wait(call: Call, ms: number, then: () => void): void {
    call.timer.cancel();
    call.timer = this.env.after(ms, then);
  }

  onMessage(message: Message): void {
    if (message.kind !== 'reply') return;
    const { id, reply } = message;
    for (const call of this.#calls) {
      const isLate = call.earlier.includes(id);
      if (!isLate && call.id !== id) continue;
      this.#adaptTimeout(call, isLate);
      // A late acknowledgement is accepted. Otherwise a slow broker would be sent the same batch forever.
      if (!isLate || reply.kind === 'produced') this.#onReply(call, reply);
    }
  }

  #adaptTimeout({ request, sentMs, timeoutMs }: Call, isLate: boolean): void {
    if (isLate) {
      const { requestTimeoutMaxMs } = settingsOf(this.env);
      this.#timeoutMs = Math.min(requestTimeoutMaxMs, Math.max(this.#timeoutMs, 2 * timeoutMs));
    } else if (this.#timeoutMs > TIMEOUT_MIN_MS) {
      const isFast = this.env.monotonic() - sentMs - longPollMs(request) < this.#timeoutMs / 8;
      if (isFast) this.#timeoutMs = Math.max(TIMEOUT_MIN_MS, this.#timeoutMs * TIMEOUT_DECAY);
    }
  }

  #onReply(call: Call, reply: Reply): void {
    const isRetriable =
      reply.kind === 'refused' && RETRIABLE.includes(reply.why) && !call.noRetry.includes(reply.why);
    if (reply.kind === 'unknown') call.isCertain = false;
    if (!isRetriable && reply.kind !== 'unknown') {
      call.timer.cancel();
      this.#calls.delete(call);
      call.done(reply, call.isCertain);
      return;
    }
    call.id = 0;
    if (reply.kind !== 'refused' || reply.why !== 'busy') this.#refresh();
    this.#wait(call, PAUSE_MS * (1 + this.env.random.unit()), () => this.#attempt(call));
  }

  // ---- topic metadata ---------------------------------------------------------------------------

  /** Loads the metadata of these topics, creating those that do not exist. */
  open(names: readonly string[], create: NewTopic, done: (topics: readonly TopicState[]) => void): void {
    const known = names.map((name) => this.#topics.get(name)?.state);
    const isKnown = (state: TopicState | undefined): state is TopicState => state !== undefined;
    if (known.every(isKnown)) {
      done(known);
      return;
    }
    this.request(this.#anyBroker, { kind: 'topics', names, create }, (reply) => {
      if (reply.kind !== 'topics') return;
      for (const state of reply.topics) this.#cache(state, create);
      done(reply.topics);
    });
  }

  #cache(state: TopicState, create: NewTopic): void {
    this.#topics.set(state.name, { state, create });
  }

  /** Refreshes the cached metadata. */
  #refresh(): void {
    if (this.#isRefreshing || this.#topics.size === 0) return;
    this.#isRefreshing = true;
    const names = [...this.#topics.keys()];
    const call = { kind: 'topics', names, create: null } as const;
    this.request(this.#anyBroker, call, (reply) => {
      this.#isRefreshing = false;
      if (reply.kind !== 'topics') return;
      for (const state of reply.topics) this.#mergeNewer(state);
    });
  }

  /** The broker that replied may have older metadata than the cache. */
  #mergeNewer(state: TopicState): void {
    const known = this.#topics.get(state.name)!;
    const partitions = state.partitions.map((partition, i) => {
      const before = known.state.partitions[i];
      return before !== undefined && before.epoch > partition.epoch ? before : partition;
    });
    known.state = { ...state, partitions };
  }

  leaderOf(partition: number): Destination {
    return () => {
      for (const { state } of this.#topics.values())
        for (const each of state.partitions) if (each.partition === partition) return each.leader;
      return 0;
    };
  }

  /** The partition that `name` maps to. The topic must be open. */
  partitionOf(topic: string, name: string): number {
    return partitionFor(this.#topics.get(topic)!.state, name);
  }

  close(): void {
    for (const { timer } of this.#calls) timer.cancel();
    this.#calls.clear();
  }
}

const NO_TIMER: Timer = { cancel() {} };

function longPollMs(request: Request): number {
  return request.kind === 'fetch' ? request.waitMs : 0;
}
