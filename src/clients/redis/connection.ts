/** Redis connections that never retry, because a command that is sent twice could be executed twice. */
import type { Redis } from 'ioredis';
import { type Address, CONNECT_TIMEOUT_MS } from '../protocol.ts';

/**
 * Error prefixes with which Redis rejects a command without executing it:
 * https://redis.io/docs/latest/develop/reference/protocol-spec/#simple-errors
 */
export const REDIS_ERRORS: Readonly<Record<string, string>> = {
  READONLY: 'not-leader',
  LOADING: 'unavailable',
  MASTERDOWN: 'unavailable',
  NOREPLICAS: 'unavailable',
  NOPRIMARY: 'unavailable',
};

export async function connectRedis(address: Address, database = 0): Promise<Redis> {
  try {
    return await connect(address, database, true);
  } catch (error) {
    // The library sends INFO to wait until the data is loaded, but a server may have disabled that command.
    const { code, command } = withRedisCode(error) as { code?: string; command?: { name: string } };
    if (code !== 'ERR' || command?.name !== 'info') throw error;
    return connect(address, database, false);
  }
}

async function connect(address: Address, database: number, enableReadyCheck: boolean): Promise<Redis> {
  const { host, port, user, password } = address;
  const { Redis } = await import('ioredis');
  const redis = new Redis({
    host,
    port,
    ...(user !== undefined && { username: user }),
    ...(password !== undefined && { password }),
    db: database,
    enableReadyCheck,
    lazyConnect: true,
    connectTimeout: CONNECT_TIMEOUT_MS,
    retryStrategy: () => null,
    maxRetriesPerRequest: 0,
    enableOfflineQueue: false,
  });
  // Pending commands reject by themselves, but `connect` does not say why the connection has closed.
  let cause: unknown;
  redis.on('error', (error) => {
    cause ??= error;
  });
  await redis.connect().catch((error: unknown) => {
    redis.disconnect();
    throw cause ?? error;
  });
  return redis;
}

/**
 * The first word of a Redis error is its code. EXECABORT means that nothing of a transaction was executed;
 * its cause is the error of the first command that Redis refused to queue.
 */
export function withRedisCode(error: unknown): unknown {
  if (!(error instanceof Error) || error.name !== 'ReplyError') return error;
  const code = error.message.split(' ', 1)[0];
  if (code !== 'EXECABORT') return Object.assign(error, { code });
  const [refused] = (error as { previousErrors?: readonly unknown[] }).previousErrors ?? [];
  // Redis can also refuse the EXEC itself, and then names the reason in its message.
  const reason = /because of: -?([A-Z]+)/.exec(error.message)?.[1];
  if (refused === undefined) return Object.assign(error, { code: reason ?? code });
  return Object.assign(new Error(error.message, { cause: withRedisCode(refused) }), { code });
}
