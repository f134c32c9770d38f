// Requests and responses of node:http: headers, bodies, keep-alive, upgrades and errors.
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';

const routes = {
  '/echo': async (request, response) =>
    response.setHeader('X-Method', request.method).end(await text(request)),
  '/chunks': (_, response) => {
    response.writeHead(201, 'Made', { Trailer: 'X-Sum' }).write('a');
    response.addTrailers({ 'X-Sum': '2' });
    setTimeout(() => response.end('b'), 5);
  },
  '/flat': (_, response) => response.writeHead(200, ['A', '1', 'A', '2']).end(),
  '/own-date': (_, response) => response.writeHead(200, { date: 'yesterday' }).end(),
  '/no-date': (_, response) => Object.assign(response, { sendDate: false }).end(),
  '/hang-up': (request) => request.socket.destroy(),
  '/truncated': (_, response) => response.writeHead(200).write('part', () => response.destroy()),
  '/silent': () => {},
};
let connections = 0;
const server = http.createServer((request, response) => routes[request.url](request, response));
server.on('connection', () => connections++).listen(0, '127.0.0.1');
await once(server, 'listening');
const { port } = server.address();
const url = `http://127.0.0.1:${port}`;
console.log(server instanceof http.Server, server instanceof net.Server, server.keepAliveTimeout);

async function call(path, options, body) {
  const request = http.request(url + path, options).end(body);
  const [response] = await once(request, 'response');
  const content = await text(response);
  const isNow = (value) => Math.abs(Date.parse(value) - Date.now()) < 5000;
  const headers = response.rawHeaders.map((value) => (/GMT$/.test(value) && isNow(value) ? 'NOW' : value));
  console.log(
    path,
    response.statusCode,
    response.statusMessage,
    headers.join('|'),
    response.trailers,
    content,
  );
  await new Promise(setImmediate);
  return request;
}

await call('/echo', { method: 'PUT' }, 'héllo');
for (const path of ['/chunks', '/flat', '/own-date', '/no-date']) await call(path);
const last = await call('/echo', { method: 'HEAD' });
console.log('keep-alive', connections, last.reusedSocket, last instanceof http.ClientRequest);
await call('/echo', { agent: false });
await call('/echo', { createConnection: () => net.connect(port, '127.0.0.1') });
await call('/echo', { method: 'POST', headers: { Expect: '100-continue' } }, 'continued');

const agent = new http.Agent({ keepAlive: true, maxSockets: 2 });
connections = 0;
const get = () =>
  new Promise((resolve) => http.get(`${url}/chunks`, { agent }, (each) => resolve(text(each))));
console.log(await Promise.all([get(), get(), get(), get(), get()]), 'on', connections, 'connections');
agent.destroy();

const report = (label) => (error) => console.log(label, error.name, error.code, error.message);
await call('/hang-up').catch(report('hang-up'));
await call('/truncated').catch(report('truncated'));
await call('/silent', { signal: AbortSignal.timeout(20) }).catch(report('signal'));
const slow = http.get({ host: '127.0.0.1', port, path: '/silent', timeout: 20 });
await once(slow, 'timeout');
report('timeout')((await once(slow.destroy(), 'error'))[0]);
console.log(JSON.stringify(await text(net.connect(port, '127.0.0.1').end('NONSENSE\r\n\r\n'))));

const pipelined = net.connect(port, '127.0.0.1');
const large = 'x'.repeat(1 << 20);
for (const [i, connection] of ['keep-alive', 'keep-alive', 'close'].entries())
  pipelined.write(
    `PUT /echo HTTP/1.1\r\nHost: a\r\nConnection: ${connection}\r\nContent-Length: ${large.length + 2}\r\n\r\n#${i}${large}`,
  );
console.log(
  'pipelined',
  (await text(pipelined)).match(/#\dx+/g).map((body) => `${body.slice(0, 2)} ${body.length}`),
);

server.on('upgrade', (request, socket) => {
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${request.headers.upgrade}\r\n\r\n`,
  );
  socket.pipe(socket);
});
const upgrading = http.get(url, { headers: { Connection: 'Upgrade', Upgrade: 'echo' } });
const [response, socket] = await once(upgrading, 'upgrade');
console.log(response.statusCode, response.headers.upgrade, await text(socket.end('upgraded')));

await call('/flat');
await once(server.close(), 'close');
await call('/echo', { agent: false }).catch((error) => console.log('closed', error.code));
