/** The service under test: registers over HTTP, stored in a file. */
import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [host, port] = process.argv.slice(2);
const directory = openSync('.', 'r');
// A crash may have come between a rename and its sync.
fsyncSync(directory);
const registers = existsSync('registers.json') ? JSON.parse(readFileSync('registers.json', 'utf8')) : {};

function save() {
  writeFileSync('registers.new', JSON.stringify(registers), { flush: true });
  renameSync('registers.new', 'registers.json');
  // A rename survives a power failure only if its directory is synced.
  fsyncSync(directory);
}

createServer(async (request, response) => {
  const { pathname: key, searchParams: query } = new URL(request.url, 'http://service');
  let status = 200;
  if (request.method === 'PUT') {
    const expected = query.get('if');
    if (expected !== null && String(registers[key]) !== expected) status = 412;
    else {
      registers[key] = Number(query.get('value'));
      save();
    }
  }
  response.writeHead(status).end(JSON.stringify(registers[key] ?? null));
}).listen(Number(port), host);
