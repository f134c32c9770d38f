// How the global fetch fails.
import { once } from 'node:events';
import net from 'node:net';

const HEAD = 'HTTP/1.1 200 OK\r\n';
const replies = {
  close: (socket) => socket.end(),
  reset: (socket) => socket.resetAndDestroy(),
  garbage: (socket) => socket.end('nonsense\r\n\r\n'),
  truncated: (socket) => socket.end(`${HEAD}Content-Length: 9\r\n\r\npart`),
  'until-close': (socket) => socket.end(`HTTP/1.1 103 Early Hints\r\n\r\n${HEAD}\r\nall of it`),
  chunked: (socket) =>
    socket.end(
      `${HEAD}Connection: close\r\nTransfer-Encoding: chunked\r\n\r\n1;x=y\r\na\r\n2\r\nbc\r\n0\r\nT: 1\r\n\r\n`,
    ),
  silent: () => {},
  stalled: (socket) => socket.write(`${HEAD}Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n`),
};
const sockets = [];
const server = net.createServer((socket) => {
  let head = '';
  sockets.push(socket.on('error', () => {}));
  socket.on('data', (chunk) => {
    head += chunk;
    if (head.endsWith('\r\n\r\n')) replies[head.split(' ')[1].slice(1)](socket);
  });
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const base = `http://127.0.0.1:${server.address().port}`;

async function attempt(label, promise) {
  try {
    console.log(label, await (await promise).text());
  } catch (error) {
    // Node's versions differ in whether a parser error has a code.
    const cause = error.cause?.name === 'HTTPParserError' ? error.cause.name : error.cause?.code;
    console.log(label, error.name, error.message, cause);
  }
}

for (const name of ['close', 'reset', 'garbage', 'truncated', 'until-close', 'chunked'])
  await attempt(name, fetch(`${base}/${name}`));
await attempt('timeout', fetch(`${base}/silent`, { signal: AbortSignal.timeout(30) }));
await attempt('aborted before', fetch(`${base}/silent`, { signal: AbortSignal.abort() }));

const controller = new AbortController();
const stalled = await fetch(`${base}/stalled`, { signal: controller.signal });
setTimeout(() => controller.abort(), 10);
await attempt('aborted in the body', stalled);

const late = new AbortController();
const unread = await fetch(`${base}/chunked`, { signal: late.signal });
await new Promise((resolve) => setTimeout(resolve, 10));
late.abort();
await unread.text().catch((error) => console.log('aborted before the read', error.name));

const cancelled = await fetch(`${base}/stalled`);
const reader = cancelled.body.getReader();
console.log((await reader.read()).value, cancelled.bodyUsed);
await reader.cancel();

await attempt('bad URL', fetch('/relative'));
await attempt('bad scheme', fetch('ftp://127.0.0.1/'));
await attempt('GET with a body', fetch(base, { body: 'x' }));
await attempt('bad method', fetch(base, { method: 'a b' }));
await attempt('bad header', fetch(base, { headers: { a: 'x\r\ny' } }));
for (const name of ['Keep-Alive', 'transfer-encoding', 'upgrade', 'expect', 'content-length'])
  await attempt(name, fetch(`${base}/chunked`, { headers: { [name]: 'x' } }));
await attempt('connection', fetch(`${base}/chunked`, { headers: { connection: 'a b' } }));

for (const socket of sockets) socket.destroy();
await once(server.close(), 'close');
await new Promise((resolve) => setTimeout(resolve, 20));
await attempt('refused', fetch(base));
