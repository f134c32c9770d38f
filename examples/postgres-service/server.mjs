/** The service under test: account balances over HTTP, stored in PostgreSQL. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const [host, port] = process.argv.slice(2);
const lock = process.env.ROW_LOCK === 'on' ? ' FOR UPDATE' : '';

const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 2000,
  // Otherwise the locks of an instance that has lost power stay until TCP gives up.
  idle_in_transaction_session_timeout: 2000,
});
// An unhandled error event would end the process. Pending queries reject by themselves.
pool.on('error', () => {});
pool.on('connect', (db) => db.on('error', () => {}));

async function balanceOf(id) {
  const { rows } = await pool.query('SELECT balance FROM accounts WHERE id = $1', [id]);
  return rows[0].balance;
}

async function deposit(id, amount) {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    const { rows } = await db.query(`SELECT balance FROM accounts WHERE id = $1${lock}`, [id]);
    const balance = rows[0].balance + amount;
    await db.query('UPDATE accounts SET balance = $1 WHERE id = $2', [balance, id]);
    await db.query('COMMIT');
    db.release();
    return balance;
  } catch (error) {
    // Closes the connection, which rolls the transaction back.
    db.release(error);
    throw error;
  }
}

createServer(async (request, response) => {
  const id = Number(request.url.split('/').at(-1));
  try {
    const isDeposit = request.method === 'POST';
    const balance = await (isDeposit ? deposit(id, (await json(request)).amount) : balanceOf(id));
    response.end(JSON.stringify({ balance }));
  } catch (error) {
    response.writeHead(500).end(JSON.stringify({ error: error.message }));
  }
}).listen(Number(port), host);
