/** Implements INCRBY and GET of the Redis protocol (RESP 2), with a file that is synced before the reply. */
import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';

const [host, port] = process.argv.slice(2);
const FILE = 'counters.json';
const directory = openSync('.', 'r');
// A crash may have come between a rename and its sync.
fsyncSync(directory);
const counters = new Map(existsSync(FILE) ? JSON.parse(readFileSync(FILE, 'utf8')) : []);

const COMMANDS = {
  INCRBY(key, amount) {
    counters.set(key, (counters.get(key) ?? 0) + Number(amount));
    writeFileSync(`${FILE}.new`, JSON.stringify([...counters]), { flush: true });
    renameSync(`${FILE}.new`, FILE);
    fsyncSync(directory);
    return `:${counters.get(key)}\r\n`;
  },
  // Clients ask whether the server is still loading its data.
  INFO: () => '$9\r\nloading:0\r\n',
  GET(key) {
    const text = String(counters.get(key) ?? 0);
    return `$${text.length}\r\n${text}\r\n`;
  },
};

createServer((socket) => {
  let rest = '';
  socket.on('error', () => {});
  socket.on('data', (chunk) => {
    rest += chunk;
    for (;;) {
      const lines = rest.split('\r\n');
      const end = 1 + 2 * Number(/^\*(\d+)$/.exec(lines[0])?.[1] ?? lines.length);
      if (lines.length <= end) return;
      const [name, ...args] = lines.slice(1, end).filter((_, i) => i % 2 === 1);
      rest = lines.slice(end).join('\r\n');
      socket.write(COMMANDS[name.toUpperCase()]?.(...args) ?? `-ERR unknown command '${name}'\r\n`);
    }
  });
}).listen(Number(port), host);
