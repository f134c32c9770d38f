// Counters and bank accounts, stored with Drizzle ORM and a default pool of mysql2.
import { createServer } from 'node:http';
import { eq, inArray, sql, sum } from 'drizzle-orm';
import { int, mysqlTable } from 'drizzle-orm/mysql-core';
import { drizzle } from 'drizzle-orm/mysql2';

const db = drizzle(process.env.DATABASE_URL);
const accounts = mysqlTable('accounts', { id: int().primaryKey(), balance: int() });
const entries = mysqlTable('entries', { counter: int(), amount: int() });

const change = (tx, id, amount) =>
  tx
    .update(accounts)
    .set({ balance: sql`${accounts.balance} + ${amount}` })
    .where(eq(accounts.id, id));

const operations = {
  async add({ key, amount }) {
    await db.insert(entries).values({ counter: key, amount });
  },
  async count({ key }) {
    const [row] = await db
      .select({ sum: sum(entries.amount) })
      .from(entries)
      .where(eq(entries.counter, key));
    return row.sum;
  },
  async balances() {
    const rows = await db.select().from(accounts).orderBy(accounts.id);
    return rows.map((row) => row.balance);
  },
  transfer: ({ from, to, amount }) =>
    db.transaction(async (tx) => {
      // Locking in the order of the ids avoids deadlocks.
      const rows = await tx
        .select()
        .from(accounts)
        .where(inArray(accounts.id, [from, to]))
        .orderBy(accounts.id)
        .for('update');
      if (rows.find((row) => row.id === from).balance < amount) return false;
      await change(tx, from, -amount);
      await change(tx, to, amount);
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
