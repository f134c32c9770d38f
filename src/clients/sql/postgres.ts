/** A PostgreSQL connection that ignores the PG* variables of the environment. */
import { parseExactly } from '../exact-number.ts';
import { CONNECT_TIMEOUT_MS } from '../protocol.ts';
import type { Sql, SqlAddress } from './connection.ts';

export async function connectPostgres(address: SqlAddress): Promise<Sql> {
  const { default: pg } = await import('pg');
  const { host, port, user = 'postgres', password = '', database = user } = address;
  // A function keeps the library from looking for a password in the user's `.pgpass`.
  const config = { host, port, user, database, password: () => password };
  const client = withoutPgVariables(
    () => new pg.Client({ ...config, connectionTimeoutMillis: CONNECT_TIMEOUT_MS }),
  );
  if (address.isExact) {
    const { DATE, TIMESTAMP, TIMESTAMPTZ, INTERVAL, JSON: PLAIN_JSON, JSONB } = pg.types.builtins;
    for (const type of [DATE, TIMESTAMP, TIMESTAMPTZ, INTERVAL]) client.setTypeParser(type, String);
    for (const type of [PLAIN_JSON, JSONB]) client.setTypeParser(type, parseExactly);
  }
  let isOpen = true;
  // Pending queries reject with the same error.
  client.on('error', () => {
    isOpen = false;
  });
  const close = (): void => {
    isOpen = false;
    client.end().catch(() => {});
  };
  await client.connect().catch((error: unknown) => {
    close();
    throw error;
  });
  return {
    async run(text, values = []) {
      const typeOf = (i: number) =>
        typeof text === 'string' && typeof values[i] === 'string' ? '::text' : '';
      const parts = typeof text === 'string' ? text.split('?') : text;
      const statement = parts.reduce((before, part, i) => `${before}$${i}${typeOf(i - 1)}${part}`);
      // Several statements in one text have a result each.
      const { rows, rowCount } = [await client.query(statement, [...values])].flat().at(-1)!;
      return { rows, changed: rowCount ?? 0 };
    },
    get isOpen() {
      return isOpen;
    },
    close,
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
