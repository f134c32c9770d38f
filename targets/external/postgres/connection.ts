/** A PostgreSQL connection with the run's isolation level. */
import type { ServerNode } from '../../../src/index.ts';
import type { Sql } from '../shared/sql.ts';

export const PORT = 5432;
export const USER = 'postgres';
const CONNECT_TIMEOUT_MS = 2000;

export async function connect({ host, settings }: ServerNode): Promise<Sql> {
  const { default: pg } = await import('pg');
  const config = { host, port: PORT, user: USER, connectionTimeoutMillis: CONNECT_TIMEOUT_MS };
  const client = withoutPgVariables(() => new pg.Client(config));
  // Pending queries reject with the same error.
  client.on('error', () => {});
  await client.connect();
  await client.query(`SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL ${settings.isolation}`);
  return {
    async run(text, values = []) {
      let count = 0;
      const { rows, rowCount } = await client.query(
        text.replaceAll('?', () => {
          const type = typeof values[count] === 'string' ? '::text' : '';
          return `$${++count}${type}`;
        }),
        [...values],
      );
      return { rows, changed: rowCount ?? 0 };
    },
    close: () => {
      client.end().catch(() => {});
    },
  };
}

/**
 * pg's constructor fills every empty option from a PG* variable, so no configuration can override PGOPTIONS,
 * for example. `create` is synchronous, so no other code sees the environment without them.
 */
function withoutPgVariables<T>(create: () => T): T {
  const hidden = Object.entries(process.env).filter(([name]) => name.startsWith('PG'));
  for (const [name] of hidden) delete process.env[name];
  try {
    return create();
  } finally {
    Object.assign(process.env, Object.fromEntries(hidden));
  }
}
