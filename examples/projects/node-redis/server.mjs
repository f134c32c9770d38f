// Counters and bank accounts, stored with node-redis and its default options.
import { createServer } from 'node:http';
import { createClient, createClientPool, WatchError } from 'redis';

// The README requires a listener for errors, and recommends a pool for WATCH.
const options = { url: process.env.DATABASE_URL };
const log = (error) => console.error(String(error));
const client = await createClient(options).on('error', log).connect();
const pool = await createClientPool(options).on('error', log).connect();

// Redis holds the difference from the opening balance, so that no set-up is needed.
const accounts = [0, 1, 2, 3, 4, 5, 6, 7].map((id) => `account:${id}`);
const balance = (stored) => 10 + Number(stored);

const operations = {
  async add({ key, amount }) {
    await client.multi().incrBy(`counter:${key}`, amount).incr('additions').exec();
  },
  count: ({ key }) => client.get(`counter:${key}`),
  balances: async () => (await client.mGet(accounts)).map(balance),
  transfer: ({ from, to, amount }) =>
    pool.execute(async (client) => {
      for (;;) {
        await client.watch(accounts[from]);
        if (balance(await client.get(accounts[from])) < amount) {
          await client.unwatch();
          return false;
        }
        try {
          await client.multi().decrBy(accounts[from], amount).incrBy(accounts[to], amount).exec();
          return true;
        } catch (error) {
          if (!(error instanceof WatchError)) throw error; // After a WatchError, nothing was applied.
        }
      }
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
