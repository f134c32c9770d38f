// Counters and bank accounts, stored with Kysely and a pool of pg.
import { createServer } from 'node:http';
import { Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';

const log = (error) => console.error(String(error));
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 10 });
// The documentation of pg recommends this listener, which receives the errors of idle clients.
pool.on('error', log);
// The control: pg also emits errors on a client that Kysely has checked out.
if (process.env.CLIENT_LISTENER === 'on') pool.on('connect', (client) => client.on('error', log));
const db = new Kysely({ dialect: new PostgresDialect({ pool }) });

const change = (trx, id, amount) =>
  trx
    .updateTable('accounts')
    .set((eb) => ({ balance: eb('balance', '+', amount) }))
    .where('id', '=', id)
    .execute();

const operations = {
  async add({ key, amount }) {
    await db.insertInto('entries').values({ counter: key, amount }).execute();
  },
  async count({ key }) {
    const row = await db
      .selectFrom('entries')
      .select(db.fn.sum('amount').as('sum'))
      .where('counter', '=', key)
      .executeTakeFirst();
    return row.sum;
  },
  async balances() {
    const rows = await db.selectFrom('accounts').select('balance').orderBy('id').execute();
    return rows.map((row) => row.balance);
  },
  transfer: ({ from, to, amount }) =>
    db.transaction().execute(async (trx) => {
      // Locking in the order of the ids avoids deadlocks.
      const rows = await trx
        .selectFrom('accounts')
        .selectAll()
        .where('id', 'in', [from, to])
        .orderBy('id')
        .forUpdate()
        .execute();
      if (rows.find((row) => row.id === from).balance < amount) return false;
      await change(trx, from, -amount);
      await change(trx, to, amount);
      return true;
    }),
};

// Each path names an operation, and the query string has its integer arguments.
const [host, port] = process.argv.slice(2);
createServer(async (request, response) => {
  const url = new URL(request.url, 'http://localhost');
  const input = Object.fromEntries([...url.searchParams].map(([name, value]) => [name, Number(value)]));
  try {
    const operation = operations[url.pathname.slice(1)];
    const result = (await operation(input)) ?? null;
    response.end(JSON.stringify({ result }));
  } catch (error) {
    console.error(String(error));
    response.writeHead(500).end(JSON.stringify({ error: String(error) }));
  }
}).listen(Number(port), host);
