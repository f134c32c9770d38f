/** A PostgreSQL connection with the run's isolation level. */
import type { ServerNode, Sql } from '../../../src/index.ts';
import { connectPostgres } from '../../../src/server-sdk.ts';

export const PORT = 5432;
export const USER = 'postgres';

export async function connect({ host, settings }: ServerNode): Promise<Sql> {
  const sql = await connectPostgres({ host, port: PORT, user: USER });
  await sql.run(`SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL ${settings.isolation}`);
  return sql;
}
