// Starts PostgreSQL on loopback, and opens sessions with the client library `pg`.
import { chownSync } from 'node:fs';
import pg from 'pg';
import { directory, freePort, start, until } from './prove.mjs';

/** PostgreSQL refuses to run as root. */
const NOBODY = 65534;

/** Returns a function that opens a session, which is a function from SQL to its rows. */
export async function startPostgres() {
  const user = process.getuid() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
  if (user.uid) chownSync(directory, NOBODY, NOBODY);
  const initdb = start('initdb', '-D pg -U postgres --auth=trust --no-locale --no-sync'.split(' '), user);
  if ((await initdb.ended)[0] !== 0) throw new Error(initdb.output);
  const port = await freePort();
  start('postgres', ['-D', 'pg', '-F', '-h', '127.0.0.1', '-p', port, '-k', ''], {
    ...user,
    stopSignal: 'SIGQUIT',
  });
  return () =>
    until('a session', async () => {
      const client = new pg.Client({
        host: '127.0.0.1',
        port,
        user: 'postgres',
        database: 'postgres',
        ssl: false,
      });
      await client.connect();
      return async (sql) => (await client.query(sql)).rows;
    });
}
