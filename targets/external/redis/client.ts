/** A Redis client for any workload, over one connection. */
import type { Redis } from 'ioredis';
import type { AsyncClient, Completion, Invocation } from '../../../src/index.ts';
import { withRedisCode } from '../../../src/server-sdk.ts';

export { REDIS_ERRORS as ERRORS } from '../../../src/server-sdk.ts';

export type Operation = (redis: Redis, op: Invocation) => Promise<Completion>;

export class RedisClient implements AsyncClient {
  readonly #redis: Redis;
  readonly #operation: Operation;

  constructor(redis: Redis, operation: Operation) {
    this.#redis = redis;
    this.#operation = operation;
  }

  async invoke(op: Invocation): Promise<Completion> {
    try {
      return await this.#operation(this.#redis, op);
    } catch (error) {
      throw withRedisCode(error);
    }
  }

  close(): void {
    this.#redis.disconnect();
  }
}
