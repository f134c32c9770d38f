/** A MariaDB connection with the run's isolation level. */
import type { ResultSetHeader, RowDataPacket } from 'mysql2/promise';
import type { ServerNode } from '../../../src/index.ts';
import type { Sql } from '../shared/sql.ts';

export const PORT = 3306;
export const DATABASE = 'test';
const CONNECT_TIMEOUT_MS = 2000;

export async function connect({ host, settings }: ServerNode): Promise<Sql> {
  const { createConnection } = await import('mysql2/promise');
  const connection = await createConnection({
    host,
    port: PORT,
    user: 'root',
    database: DATABASE,
    connectTimeout: CONNECT_TIMEOUT_MS,
  });
  // Pending queries reject with the same error.
  connection.on('error', () => {});
  await connection.query(`SET SESSION TRANSACTION ISOLATION LEVEL ${settings.isolation}`);
  return {
    async run(text, values = []) {
      const [result] = await connection.query<RowDataPacket[] | ResultSetHeader>(text, [...values]);
      if (Array.isArray(result)) return { rows: result, changed: 0 };
      return { rows: [], changed: result.affectedRows };
    },
    close: () => connection.destroy(),
  };
}
