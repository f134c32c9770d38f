// The timers that Node's HTTP server keeps internally.
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';

async function scenario(label, options, sent, configure) {
  const server = http.createServer({ connectionsCheckingInterval: 20, ...options }, (request, response) => {
    if (request.url === '/') request.resume().on('end', () => response.end());
  });
  configure?.(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = net.connect(server.address().port, '127.0.0.1');
  client.write(sent);
  const [statusLine] = (await text(client)).split('\r\n');
  server.close();
  return `${label}: ${statusLine}`;
}

const GET = 'GET / HTTP/1.1\r\nHost: a\r\n';
const results = await Promise.all([
  scenario('headers', { headersTimeout: 300 }, GET),
  scenario('body', { requestTimeout: 300 }, `${GET}Content-Length: 5\r\n\r\nab`),
  scenario('keep-alive', { keepAliveTimeout: 10 }, `${GET}\r\n`),
  scenario('inactivity', {}, 'GET /silent HTTP/1.1\r\nHost: a\r\n\r\n', (server) => server.setTimeout(300)),
  scenario('clientError', { headersTimeout: 300 }, GET, (server) =>
    server.on('clientError', (error, socket) => socket.end(error.code)),
  ),
  scenario('closeAllConnections', {}, 'GET /silent HTTP/1.1\r\nHost: a\r\n\r\n', (server) =>
    server.on('request', () => server.closeAllConnections()),
  ),
]);
console.log(results.join('\n'));
