/** Stores each entry of a ledger as an empty file, and exports an account's amounts as lines of text. */
import { randomUUID } from 'node:crypto';
import { fsyncSync, openSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const directory = openSync('.');

function exportedAmounts(account) {
  const entries = readdirSync('.').map((file) => file.split('_'));
  return entries.flatMap(([owner, amount]) => (owner === account ? `${amount}\n` : [])).join('');
}

const server = createServer((request, response) => {
  const [action, account, amount] = request.url.slice(1).split('/');
  try {
    if (action === 'add') writeFileSync(`${account}_${amount}_${randomUUID()}`, '');
    // A read syncs too, because a crash may have left a file that is not durable yet.
    fsyncSync(directory);
    response.end(action === 'add' ? '' : exportedAmounts(account));
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
});
server.listen(8080, process.env.HOST);
