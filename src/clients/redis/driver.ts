/** The steps of a description as Redis commands. Each word is one argument, whatever its values contain. */
import type { Redis } from 'ioredis';
import type { RedisDescription } from '../../target/client-description.ts';
import type { Connection, Driver, Request, Response, Step } from '../protocol.ts';
import { fillText, type Variables, wordsOf } from '../template.ts';
import { connectRedis, REDIS_ERRORS, withRedisCode } from './connection.ts';

/** Commands that usually come before a write, and that change no data. */
const READ_ONLY: readonly string[] = (
  'WATCH UNWATCH MULTI SELECT PING EXISTS TYPE TTL PTTL GET MGET STRLEN HGET HMGET HGETALL HEXISTS ' +
  'SISMEMBER SMEMBERS SCARD LINDEX LLEN LRANGE ZSCORE ZCARD ZRANGE ZRANGEBYSCORE XLEN XRANGE'
).split(' ');
/** A script may have written before it returns an error. */
const SCRIPTS: readonly string[] = ['EVAL', 'EVALSHA', 'FCALL'];

export function redisDriver({ database }: RedisDescription): Driver {
  return { connect: async (address) => new RedisConnection(await connectRedis(address, database)) };
}

class RedisConnection implements Connection {
  readonly #redis: Redis;
  #isQueueing = false;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  get isOpen(): boolean {
    return this.#redis.status === 'ready';
  }

  request({ command = '' }: Step, variables: Variables): Request {
    const [first = '', ...rest] = wordsOf(command).map((word) => fillText(word, variables));
    const name = first.toUpperCase();
    return {
      text: [name, ...rest].map((word) => (/\s/.test(word) ? JSON.stringify(word) : word)).join(' '),
      isReadOnly: READ_ONLY.includes(name) || (this.#isQueueing && name !== 'EXEC'),
      send: () => this.#send(name, rest),
    };
  }

  async #send(name: string, args: readonly string[]): Promise<Response> {
    try {
      const reply = await this.#redis.call(name, ...args);
      this.#isQueueing = name === 'MULTI' || (this.#isQueueing && reply === 'QUEUED');
      // The other commands of the transaction have been executed.
      const failed = [reply].flat().find((each) => each instanceof Error);
      if (failed !== undefined) return { isSuccess: false, body: null, text: String(failed) };
      const body = name === 'HGETALL' && Array.isArray(reply) ? fieldsOf(reply) : reply;
      return { isSuccess: true, body, text: JSON.stringify(body) };
    } catch (thrown) {
      const { code, name: kind, message } = withRedisCode(thrown) as Error & { readonly code: string };
      if (kind !== 'ReplyError') throw thrown;
      const definite = SCRIPTS.includes(name) ? undefined : REDIS_ERRORS[code];
      return { isSuccess: false, errorCodes: [code], definite, body: null, text: message };
    }
  }

  close(): void {
    this.#redis.disconnect();
  }
}

function fieldsOf(reply: readonly unknown[]): object {
  return Object.fromEntries(reply.flatMap((field, i) => (i % 2 === 0 ? [[field, reply[i + 1]]] : [])));
}
