/**
 * Sends random requests next to a workload's operations: in bursts through the client library, or through the
 * command-line client. It also checks that the clients send and return what they are given.
 */
import {
  assert,
  type ClientFactory,
  type ClientProgram,
  type Env,
  type NodeId,
  scopedEnv,
} from '../../../src/index.ts';
import { difference } from '../../shared/difference.ts';
import { LimiterClient, type TakeOptions } from '../client/limiter-client.ts';
import { commands } from '../commands.ts';
import type { Message } from '../messages.ts';
import type { Decision } from '../requests.ts';
import { validRequest } from './random-requests.ts';

/** The largest makes the tables of pending requests grow. */
const BURSTS = [1, 3, 6, 20] as const;
const GAP_MS = 150;

/** For clients that make no rate limit requests of their own, whose ids would collide. */
export function withBackground(factory: ClientFactory<Message>): ClientFactory<Message> {
  return (env, node) => {
    const client = factory(env, node);
    if (env.settings.background !== 'requests') return client;
    const background = new CheckedRequests(env, node);
    return {
      invoke(op, done) {
        client.invoke(op, done);
        background.sendMore();
      },
      onMessage(from, message) {
        (message.kind === 'taken' ? background : client).onMessage(from, message);
      },
      close() {
        client.close();
        background.close();
      },
    };
  };
}

function expectEqual(what: string, actual: unknown, expected: unknown): void {
  const found = difference(actual, expected);
  if (found !== undefined) throw new Error(what + found);
}

class CheckedRequests {
  readonly #env: Env<Message>;
  readonly #client: LimiterClient | ClientProgram<Message>;
  /** By id: the library numbers requests from 1. */
  readonly #pending = new Map<number, TakeOptions>();
  /** The decisions in the message that is being handled. */
  #decisions: readonly Decision[] = [];
  #lastId = 0;
  #sentId = 0;
  #dueMs = 0;

  constructor(env: Env<Message>, node: NodeId) {
    const wrap = (message: Message): Message => {
      if (message.kind === 'take')
        for (const item of message.items) {
          expectEqual('the request', item, { mayShare: false, ...this.#pending.get(item.id) });
          this.#sentId = item.id;
        }
      return message;
    };
    const own = scopedEnv(env, { files: '', wrap });
    this.#env = env;
    this.#client = env.random.chance(0.5) ? new LimiterClient(own, node) : commands(own, node);
  }

  sendMore(): void {
    const nowMs = this.#env.monotonic();
    if (this.#pending.size > 0 || nowMs < this.#dueMs) return;
    this.#dueMs = nowMs + GAP_MS;
    if (this.#client instanceof LimiterClient) this.#sendBurst(this.#client);
    else this.#sendCommand(this.#client);
  }

  #sendBurst(client: LimiterClient): void {
    const { random } = this.#env;
    for (let left = random.pick(BURSTS); left > 0; left--) {
      const request = validRequest(random, false);
      const id = this.#begin(request);
      client.take(request, (decision) =>
        expectEqual('the decision', decision, this.#end(id) ?? { outcome: 'unavailable' }),
      );
    }
  }

  #sendCommand(client: ClientProgram<Message>): void {
    const isQuota = this.#env.random.chance(0.3);
    const request = validRequest(this.#env.random, isQuota);
    const { key, limit } = request.claims[0]!;
    const numbers = limit.kind === 'bucket' ? [limit.ratePerS, limit.burst] : [limit.limit, limit.windowMs];
    const value = [key, ...numbers, ...(request.cost > 1 ? [request.cost] : [])].map(String);
    const id = this.#begin(request);
    client.invoke({ f: limit.kind, value }, (completion) => {
      const { outcome = isQuota ? 'unknown' : 'unavailable', retryMs = 0 } = this.#end(id) ?? {};
      const expected = {
        granted: { type: 'ok', value: { outcome, retryMs: undefined } },
        denied: { type: 'ok', value: { outcome, retryMs: Math.ceil(retryMs) } },
        unknown: { type: 'info' },
        unavailable: { type: 'fail' },
        impossible: null,
      };
      expectEqual(`the result of ${limit.kind} ${value.join(' ')}`, completion, expected[outcome]);
    });
    assert(this.#sentId === id, 'a command is sent at once');
  }

  #begin(request: TakeOptions): number {
    this.#pending.set(++this.#lastId, request);
    return this.#lastId;
  }

  /** Returns undefined if the client has given up. */
  #end(id: number): Decision | undefined {
    assert(this.#pending.delete(id), 'a request has one result');
    return this.#decisions.find((each) => each.id === id);
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind !== 'taken') return;
    this.#decisions = message.items;
    this.#client.onMessage(from, message);
    // The client retries after `unavailable`, unless the request has passed its deadline.
    const final = this.#decisions.filter(({ outcome }) => outcome !== 'unavailable');
    assert(!final.some(({ id }) => this.#pending.has(id)), 'a decision is returned at once');
    this.#decisions = [];
  }

  close(): void {
    this.#client.close();
  }
}
