/** A MariaDB connection with the run's isolation level. */
import { connectMysql, type ServerNode, type Sql } from '../../../src/index.ts';

export const PORT = 3306;
export const DATABASE = 'test';

export async function connect({ host, settings }: ServerNode): Promise<Sql> {
  const sql = await connectMysql({ host, port: PORT, database: DATABASE });
  await sql.run(`SET SESSION TRANSACTION ISOLATION LEVEL ${settings.isolation}`);
  return sql;
}
