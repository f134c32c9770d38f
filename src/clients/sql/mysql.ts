/** A connection to MySQL or MariaDB. */
import type { ResultSetHeader, RowDataPacket, TypeCast } from 'mysql2/promise';
import { parseExactly } from '../exact-number.ts';
import { CONNECT_TIMEOUT_MS } from '../protocol.ts';
import type { Sql, SqlAddress } from './connection.ts';

/** MariaDB sends JSON as text, and names the format beside the type. */
const exactJson: TypeCast = (field, next) => {
  if (field.type !== 'JSON' && field.extendedFormat !== 'json') return next();
  return parseExactly(field.string('utf8') ?? 'null');
};

export async function connectMysql(address: SqlAddress): Promise<Sql> {
  const { createConnection } = await import('mysql2/promise');
  const { host, port, user = 'root', password = '', database } = address;
  const connection = await createConnection({
    host,
    port,
    user,
    password,
    connectTimeout: CONNECT_TIMEOUT_MS,
    // MySQL 8 accepts a user's first login without TLS only if the password is encrypted with its key.
    allowPublicKeyRetrieval: true,
    ...(address.isExact && { supportBigNumbers: true, dateStrings: true, typeCast: exactJson }),
    ...(database !== undefined && { database }),
  });
  let isOpen = true;
  // Pending queries reject with the same error.
  connection.on('error', () => {
    isOpen = false;
  });
  return {
    async run(text, values = []) {
      type Result = RowDataPacket[] | ResultSetHeader;
      const statement = [text].flat().join('?');
      // `query` escapes the values in the client, and would take any question mark of a list for a parameter.
      const [result] = await (typeof text === 'string' || values.length === 0
        ? connection.query<Result>(statement, [...values])
        : connection.execute<Result>(statement, [...values] as (string | number)[]));
      if (!Array.isArray(result)) return { rows: [], changed: result.affectedRows };
      // A procedure returns a list of results.
      return { rows: Array.isArray(result[0]) ? result[0] : result, changed: 0 };
    },
    get isOpen() {
      return isOpen;
    },
    close() {
      isOpen = false;
      connection.destroy();
    },
  };
}
