/**
 * A stand-in for your system. `POST /ID/ship` and `POST /ID/refund` settle an order, and respond with 409 if
 * it was already settled the other way. With `storage=memory` it has a bug: a crash loses every order.
 */
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [host, port, storage] = process.argv.slice(2);
const LOG = 'orders.log';
const log = openSync(LOG, 'a');
// A new file survives a power failure only if its directory is synced.
fsyncSync(openSync('.', 'r'));
// A record that was written but not synced before a crash is about to be relied on.
fsyncSync(log);
// The pattern skips a torn record.
const records = readFileSync(LOG, 'utf8').matchAll(/^(\S+) (ship|refund)$/gm);
const orders = new Map([...records].map(([, id, action]) => [id, action]));

createServer((request, response) => {
  const [, id, action] = request.url.split('/');
  if (!orders.has(id)) {
    if (storage === 'file') {
      appendFileSync(log, `\n${id} ${action}\n`);
      fsyncSync(log);
    }
    orders.set(id, action);
  }
  response.writeHead(orders.get(id) === action ? 200 : 409).end();
}).listen(Number(port), host, () => console.log(`listening on ${host}:${port}`));
