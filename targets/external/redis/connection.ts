/** Connections to the Redis servers of a target. */
import type { Redis } from 'ioredis';
import { connectRedis } from '../../../src/server-sdk.ts';

export const PORT = 6379;

/** For replicated servers: Redis's own defaults for syncs and snapshots, and replicas that start at once. */
export const REPLICATED = {
  appendfsync: 'everysec',
  save: '3600 1 300 100 60 10000',
  'repl-diskless-sync-delay': 0,
};

export function connect(host: string, port = PORT): Promise<Redis> {
  return connectRedis({ host, port });
}

/** Runs `use` on a temporary connection. */
export async function withConnection<T>(
  address: { readonly host: string; readonly port?: number },
  use: (redis: Redis) => Promise<T>,
): Promise<T> {
  const redis = await connect(address.host, address.port);
  try {
    return await use(redis);
  } finally {
    redis.disconnect();
  }
}

/** The role that the server reports for itself. */
export async function roleOf(address: { readonly host: string }): Promise<'primary' | 'replica'> {
  const [role] = (await withConnection(address, (redis) => redis.role())) as string[];
  return role === 'master' ? 'primary' : 'replica';
}
