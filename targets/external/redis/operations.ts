/** The operations of each workload as Redis commands. */
import type { Redis } from 'ioredis';
import type { Completion, Invocation } from '../../../src/index.ts';
import type { Operation } from './client.ts';

/** Redis executes a script atomically. */
export const SWAP = `
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1`;

async function register(redis: Redis, { f, key, value }: Invocation): Promise<Completion> {
  const name = `register:${key}`;
  if (f === 'read') {
    const found = await redis.get(name);
    return { type: 'ok', value: found === null ? null : Number(found) };
  }
  if (f === 'write') {
    await redis.set(name, String(value));
    return { type: 'ok' };
  }
  const [expected, next] = value as [number, number];
  const done = await redis.eval(SWAP, 1, name, expected, next);
  return done === 1 ? { type: 'ok' } : { type: 'fail', error: 'precondition-failed' };
}

async function set(redis: Redis, { f, key, value }: Invocation): Promise<Completion> {
  const name = `set:${key}`;
  if (f === 'read') return { type: 'ok', value: (await redis.smembers(name)).map(Number) };
  await redis.sadd(name, String(value));
  return { type: 'ok' };
}

type Micro = readonly [f: 'append' | 'r', key: number, value: number | null];

/** A transaction is one MULTI block, which Redis executes atomically. */
async function append(redis: Redis, { value }: Invocation): Promise<Completion> {
  const micros = value as readonly Micro[];
  const transaction = redis.multi();
  for (const [f, key, element] of micros) {
    if (f === 'r') transaction.lrange(`list:${key}`, 0, -1);
    else transaction.rpush(`list:${key}`, String(element));
  }
  const results = (await transaction.exec()) ?? [];
  const failed = results.find(([error]) => error !== null);
  if (failed !== undefined) throw failed[0];
  const seen = micros.map(([f, key, element], i) => [
    f,
    key,
    f === 'r' ? (results[i]![1] as string[]).map(Number) : element,
  ]);
  return { type: 'ok', value: seen };
}

export const OPERATIONS = { register, set, append } satisfies Readonly<Record<string, Operation>>;
