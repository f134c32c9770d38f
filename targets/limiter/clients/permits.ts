/** Client for the rate limit workloads. Each request carries its permit count and the limit for its key. */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { LimiterClient } from '../client/limiter-client.ts';
import { LocalLimiter } from '../client/local-limiter.ts';
import type { Limit } from '../limits.ts';
import type { Message } from '../messages.ts';
import type { Claim } from '../requests.ts';

type Bound =
  | { readonly ratePerS: number; readonly burst: number }
  | { readonly limit: number; readonly windowMs: number };

/** A request under its key's limit, or under several named limits. */
type TakeValue = { readonly permits: number } & (
  | Bound
  | { readonly limits: readonly ({ readonly name: string } & Bound)[] }
);

function claimsOf(key: unknown, request: TakeValue): readonly Claim[] {
  if (!('limits' in request)) return [{ key: String(key ?? ''), limit: limitOf(request) }];
  return request.limits.map((each) => ({ key: each.name, limit: limitOf(each) }));
}

function limitOf(request: Bound): Limit {
  if ('limit' in request) return { kind: 'window', limit: request.limit, windowMs: request.windowMs };
  return { kind: 'bucket', ratePerS: request.ratePerS, burst: request.burst };
}

export class PermitsClient implements ClientProgram<Message> {
  readonly #limiter: LimiterClient | LocalLimiter;
  readonly #mayShare: boolean;

  /** `mayShare`: see `PermitRequest`. */
  constructor(env: Env<Message>, node: NodeId, mayShare = false) {
    this.#mayShare = mayShare;
    const isLocal = !mayShare && env.settings.decisions === 'clients';
    this.#limiter = isLocal ? new LocalLimiter(env, node) : new LimiterClient(env, node);
  }

  invoke({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    if (f !== 'take') {
      done({ type: 'fail', error: 'not-supported' });
      return;
    }
    const request = value as TakeValue;
    const claims = claimsOf(key, request);
    this.#limiter.take({ cost: request.permits, claims, mayShare: this.#mayShare }, ({ outcome }) => {
      if (outcome === 'granted' || outcome === 'denied')
        done({ type: 'ok', value: outcome === 'granted' ? request.permits : 0 });
      else if (outcome === 'unknown') done({ type: 'info', error: 'timeout' });
      else done({ type: 'fail', error: outcome });
    });
  }

  onMessage(from: NodeId, message: Message): void {
    this.#limiter.onMessage(from, message);
  }

  close(): void {
    this.#limiter.close();
  }
}
