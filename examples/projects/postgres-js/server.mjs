// Counters and bank accounts, stored with postgres.js and its default options.
import { createServer } from 'node:http';
import postgres from 'postgres';

const sql = postgres(process.env.DATABASE_URL);

const operations = {
  async add({ key, amount }) {
    await sql`INSERT INTO entries VALUES (${key}, ${amount})`;
  },
  async count({ key }) {
    const [row] = await sql`SELECT sum(amount) FROM entries WHERE counter = ${key}`;
    return row.sum;
  },
  async balances() {
    const rows = await sql`SELECT balance FROM accounts ORDER BY id`;
    return rows.map((row) => row.balance);
  },
  transfer: ({ from, to, amount }) =>
    sql.begin(async (sql) => {
      // Locking in the order of the ids avoids deadlocks.
      const rows = await sql`SELECT * FROM accounts WHERE id IN (${from}, ${to}) ORDER BY id FOR UPDATE`;
      if (rows.find((row) => row.id === from).balance < amount) return false;
      await sql`UPDATE accounts SET balance = balance - ${amount} WHERE id = ${from}`;
      await sql`UPDATE accounts SET balance = balance + ${amount} WHERE id = ${to}`;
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
