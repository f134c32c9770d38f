/** Ready-made roles for common databases. */
export { mariadb } from './mariadb.ts';
export type { DatabaseRoleOptions, ReadyMadeRole, RoleConfig, RoleOptions } from './options.ts';
export { postgres, withPostgres } from './postgres.ts';
export { redis } from './redis.ts';
