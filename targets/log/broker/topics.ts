/** Serves topic metadata, and creates missing topics on request. */
import type { Env } from '../../../src/index.ts';
import type { MetadataQuorum } from '../metadata/quorum.ts';
import type { TopicState } from '../metadata/state.ts';
import { type Reply, type Request, rejected } from '../requests.ts';

type TopicsRequest = Extract<Request, { readonly kind: 'topics' }>;

const TIMEOUT_MS = 1000;
const RETRY_MS = 200;

interface Pending {
  readonly request: TopicsRequest;
  readonly respond: (reply: Reply) => void;
  readonly untilMs: number;
  retryAtMs: number;
}

export class Topics {
  readonly #env: Pick<Env<never>, 'monotonic' | 'nodes'>;
  readonly #quorum: MetadataQuorum;
  readonly #minIsr: number;
  readonly #createIntervalMs: number;
  #pending: Pending[] = [];
  /**
   * When each missing topic was last proposed. Many clients request one at once, and a proposal serves all.
   */
  readonly #proposedMs = new Map<string, number>();

  constructor(
    env: Pick<Env<never>, 'monotonic' | 'nodes'>,
    quorum: MetadataQuorum,
    options: { readonly minIsr: number; readonly createIntervalMs: number },
  ) {
    this.#env = env;
    this.#minIsr = options.minIsr;
    this.#createIntervalMs = options.createIntervalMs;
    this.#quorum = quorum;
  }

  find(request: TopicsRequest, respond: (reply: Reply) => void): void {
    const nowMs = this.#env.monotonic();
    this.#pending.push({ request, respond, untilMs: nowMs + TIMEOUT_MS, retryAtMs: nowMs });
  }

  endTurn(): void {
    if (this.#pending.length === 0) return;
    this.#pending = this.#pending.filter((each) => !this.#attempt(each));
    if (this.#pending.length === 0) this.#proposedMs.clear();
  }

  #attempt(pending: Pending): boolean {
    const { respond, request } = pending;
    const all = this.#quorum.state.topics;
    const found = request.names.map((name) => all.find((topic) => topic.name === name));
    const exists = (topic: TopicState | undefined): topic is TopicState => topic !== undefined;
    if (found.every(exists)) {
      respond({ kind: 'topics', topics: found });
      return true;
    }
    const nowMs = this.#env.monotonic();
    if (request.create === null || nowMs >= pending.untilMs) {
      respond(rejected(request.create === null ? 'unknown-topic' : 'busy'));
      return true;
    }
    if (nowMs < pending.retryAtMs) return false;
    pending.retryAtMs = nowMs + RETRY_MS;
    const given = { nodes: this.#env.nodes.length, minIsr: this.#minIsr };
    for (const topic of request.names) {
      if (nowMs - (this.#proposedMs.get(topic) ?? -Infinity) < this.#createIntervalMs) continue;
      this.#proposedMs.set(topic, nowMs);
      this.#quorum.submit({ kind: 'create', topic, ...given, ...request.create });
    }
    return false;
  }
}
