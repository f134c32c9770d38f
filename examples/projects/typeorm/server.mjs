// Counters and bank accounts, stored with TypeORM.
import 'reflect-metadata';
import { createServer } from 'node:http';
import { DataSource, EntitySchema, In } from 'typeorm';

const int = { type: 'int' };
const id = { ...int, primary: true };
const Entry = new EntitySchema({
  name: 'entries',
  columns: { id: { ...id, generated: true }, counter: int, amount: int },
});
const Account = new EntitySchema({ name: 'accounts', columns: { id, balance: int } });
const db = new DataSource({ type: 'postgres', url: process.env.DATABASE_URL, entities: [Entry, Account] });
// The database may be down at the start.
while (!(await db.initialize().catch((error) => console.error(String(error))))) {
  await new Promise((resolve) => setTimeout(resolve, 500));
}

const operations = {
  add: ({ key, amount }) => db.manager.save(Entry, { counter: key, amount }),
  count: async ({ key }) => (await db.manager.sum(Entry, 'amount', { counter: key })) ?? 0,
  balances: async () => (await db.manager.find(Account, { order: { id: 'ASC' } })).map((row) => row.balance),
  transfer: ({ from, to, amount }) =>
    db.transaction(async (manager) => {
      // Locking in the order of the ids avoids deadlocks.
      const rows = await manager.find(Account, {
        where: { id: In([from, to]) },
        order: { id: 'ASC' },
        lock: { mode: 'pessimistic_write' },
      });
      if (rows.find((row) => row.id === from).balance < amount) return false;
      await manager.decrement(Account, { id: from }, 'balance', amount);
      await manager.increment(Account, { id: to }, 'balance', amount);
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
