// The timers that Node's HTTP server keeps internally.
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

// Closing a socket with unread data resets it, so `timeouts` apply only once the server has read `sent`.
async function scenario(label, timeouts, sent, configure) {
  const server = http.createServer(
    { connectionsCheckingInterval: 20, keepAliveTimeout: 10 },
    (request, response) => {
      if (request.url === '/') request.resume().on('end', () => response.end());
    },
  );
  configure?.(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = net.connect(server.address().port, '127.0.0.1');
  client.write(sent);
  const response = text(client);
  const [socket] = await once(server, 'connection');
  while (socket.bytesRead < sent.length && !socket.destroyed) await sleep(5);
  Object.assign(server, timeouts);
  const [statusLine] = (await response).split('\r\n');
  server.close();
  return `${label}: ${statusLine}`;
}

const GET = 'GET / HTTP/1.1\r\nHost: a\r\n';
const results = await Promise.all([
  scenario('headers', { headersTimeout: 300 }, GET),
  scenario('body', { headersTimeout: 300, requestTimeout: 300 }, `${GET}Content-Length: 5\r\n\r\nab`),
  scenario('keep-alive', {}, `${GET}\r\n`),
  scenario('inactivity', {}, '', (server) => server.setTimeout(300)),
  scenario('inactivity in a request', {}, 'GET /silent HTTP/1.1\r\nHost: a\r\n\r\n', (server) =>
    server.on('request', (request) => request.setTimeout(300)),
  ),
  scenario('clientError', { headersTimeout: 300 }, GET, (server) =>
    server.on('clientError', (error, socket) => socket.end(error.code)),
  ),
  scenario('closeAllConnections', {}, 'GET /silent HTTP/1.1\r\nHost: a\r\n\r\n', (server) =>
    server.on('request', () => server.closeAllConnections()),
  ),
]);
console.log(results.join('\n'));
