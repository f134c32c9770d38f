/**
 * How long a client waits for its `PartitionLock`. Half of the operation's time is reserved for the work
 * under the lock. Otherwise a long line gives the lock only to clients that are abandoned while they hold it.
 */
import type { Env } from '../../../src/index.ts';

export function lockTimeoutMs(env: Pick<Env<never>, 'settings' | 'opTimeoutMs'>): number {
  return Math.min(Number(env.settings.lockTimeoutMs) || Infinity, (env.opTimeoutMs ?? Infinity) / 2);
}
