/** Ships the new orders in batches. Each batch has its own connection, and each call has a timeout. */
import { setTimeout as sleep } from 'node:timers/promises';
import mysql from 'mysql2/promise';

const INTERVAL_MS = 2000;
const TIMEOUT_MS = 5000;
const logError = (error) => console.error(error.message);

async function shipOrders() {
  const connection = await mysql.createConnection({ uri: process.env.DB_URL, connectTimeout: TIMEOUT_MS });
  connection.on('error', logError);
  try {
    const sql = 'UPDATE orders SET shipped = true WHERE NOT shipped';
    await connection.query({ sql, timeout: TIMEOUT_MS });
    await connection.end();
  } finally {
    connection.destroy();
  }
}

for (;;) {
  await shipOrders().catch(logError);
  await sleep(INTERVAL_MS);
}
