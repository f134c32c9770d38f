// Datagrams, and the lookups that need no name server.
import dgram from 'node:dgram';
import dns from 'node:dns';
import promises from 'node:dns/promises';
import { once } from 'node:events';
import { promisify } from 'node:util';

function thrown(label, fn) {
  try {
    fn();
  } catch (error) {
    console.log(label, error.name, error.code);
  }
}

const server = dgram.createSocket('udp4', (message, from) => server.send(message, from.port, from.address));
await once(server.bind(0, '127.0.0.1'), 'listening');
const { port, ...address } = server.address();
console.log(address);

const client = dgram.createSocket({ type: 'udp4' });
async function echo(...args) {
  const sent = promisify(client.send).call(client, ...args);
  const [[message, from], bytes] = await Promise.all([once(client, 'message'), sent]);
  console.log(JSON.stringify(String(message)), bytes, { ...from, port: from.port === port });
}
thrown('unbound', () => client.address());
await echo('hello', port, '127.0.0.1');
await echo(['a', Buffer.from('b')], port);
await echo(Buffer.from('abcdef'), 1, 3, port, 'localhost');
await echo('', port);
console.log(client.address().address);
const tooLarge = await promisify(client.send)
  .call(client, Buffer.alloc(70_000), port)
  .catch((error) => error);
console.log(tooLarge.code, tooLarge.syscall);

thrown('not connected', () => client.remoteAddress());
client.connect(port, '127.0.0.1');
await once(client, 'connect');
await echo('connected');
thrown('connected', () => client.connect(port));
client.disconnect();
thrown('bad port', () => client.send('x', 0));
thrown('bad message', () => client.send(5, port));
thrown('bound', () => server.bind(0));
thrown('bad type', () => dgram.createSocket('tcp'));
const second = dgram.createSocket('udp4').bind(port, '127.0.0.1');
const [inUse] = await once(second, 'error');
console.log(inUse.code, inUse.syscall, inUse.address);
for (const socket of [server, client, second]) await once(socket.close(), 'close');
thrown('closed', () => client.close());

console.log(await promisify(dns.lookup)('localhost', 4), await promises.lookup('127.0.0.9', { all: true }));
dns.lookup('::1', (...results) => console.log(results));
thrown('bad name', () => dns.lookup(5, () => {}));
console.log(dns.promises === promises, dns.NOTFOUND, typeof new promises.Resolver().resolveSrv);
