/** Ready-made roles for common databases. */
import type { ReadyMadeName } from '../target/target-description.ts';
import { mariadb } from './mariadb.ts';
import type { DatabaseRoleOptions, ReadyMadeRole } from './options.ts';
import { postgres } from './postgres.ts';
import { redis } from './redis.ts';

export type { DatabaseRoleOptions, ReadyMadeRole, RoleConfig, RoleOptions } from './options.ts';
export { withPostgres } from './postgres.ts';
export { mariadb, postgres, redis };

/** By the name that `use` has in a YAML target. */
export const READY_MADE: Readonly<Record<ReadyMadeName, (options: DatabaseRoleOptions) => ReadyMadeRole>> = {
  postgres,
  mariadb,
  redis,
};
