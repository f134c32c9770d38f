/**
 * The values that the targets of third-party servers may import from `src`. The simulator evaluates such a
 * target's modules again for the clients of each run, and all of src/index.ts would take too long to load.
 */

export { connectRedis, REDIS_ERRORS, withRedisCode } from './clients/redis/connection.ts';
export { connectMysql } from './clients/sql/mysql.ts';
export { connectPostgres } from './clients/sql/postgres.ts';
export { SQL_ERRORS, transact } from './clients/sql/transaction.ts';
export { BadInputError, messageOf } from './core/errors.ts';
export { mariadb, postgres, redis, withPostgres } from './roles/index.ts';
