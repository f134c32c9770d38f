// The global fetch: what it sends, what it returns, and redirects.
import { once } from 'node:events';
import http from 'node:http';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';

let connections = 0;
const server = http.createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://server');
  const body = await text(request);
  const { method, headers } = request;
  if (pathname === '/redirect')
    response.writeHead(Number(searchParams.get('status')), { location: '/echo' }).end('moved');
  else if (pathname === '/loop') response.writeHead(302, { location: '/loop' }).end();
  else if (pathname === '/empty') response.writeHead(204).end();
  else if (pathname === '/gzip') response.setHeader('content-encoding', 'gzip').end(gzipSync('unzipped'));
  else if (pathname === '/mirror') response.setHeader('content-type', headers['content-type']).end(body);
  else if (pathname === '/large') Readable.from(Array(64).fill(Buffer.alloc(1 << 15))).pipe(response);
  else {
    response.setHeader('set-cookie', ['a=1', 'b=2']).setHeader('content-type', 'application/json');
    response.end(
      JSON.stringify({ method, url: request.url, headers: { ...headers, host: undefined }, body }),
    );
  }
});
await once(server.on('connection', () => connections++).listen(0, '127.0.0.1'), 'listening');
const base = `http://127.0.0.1:${server.address().port}`;
const echo = `${base}/echo`;

const response = await fetch(`${echo}?a=b c#fragment`);
const { status, statusText, ok, redirected, type, bodyUsed } = response;
console.log(response instanceof Response, { status, statusText, ok, redirected, type, bodyUsed });
console.log(response.url.slice(base.length), response.headers.getSetCookie(), [...response.headers.keys()]);
console.log(await response.json(), response.bodyUsed);
await response.text().catch((error) => console.log('second read', error.name));

async function sent(label, input, init) {
  const { method, headers, body } = await (await fetch(input, init)).json();
  const framing = headers['content-length'] ?? headers['transfer-encoding'];
  console.log(label, method, headers['content-type'], framing, headers['x-a'], JSON.stringify(body));
}
await sent('string', echo, { method: 'post', body: 'héllo', headers: { 'X-A': ' 1 ' } });
await sent('no body', new URL(echo), {
  method: 'PUT',
  headers: new Headers([
    ['x-a', '1'],
    ['x-a', '2'],
  ]),
});
await sent('bytes', echo, { method: 'PUT', body: new Uint8Array([0, 104, 105]).subarray(1) });
await sent('form', echo, { method: 'POST', body: new URLSearchParams({ a: 'b c' }) });
await sent('blob', echo, { method: 'POST', body: new Blob(['blob'], { type: 'a/b' }) });
await sent('stream', echo, {
  method: 'POST',
  body: Readable.from(['a', 'b'].map(Buffer.from)),
  duplex: 'half',
});
await sent('request', new Request(echo, { method: 'DELETE', body: 'r', headers: [['x-a', '3']] }));
for (const status of [301, 303, 307])
  await sent(status, `${base}/redirect?status=${status}`, { method: 'POST', body: 'b' });

const form = new FormData();
form.append('field', 'value');
form.append('file', new Blob(['content'], { type: 'text/plain' }), 'a.txt');
const mirrored = await (await fetch(`${base}/mirror`, { method: 'POST', body: form })).formData();
console.log(mirrored.get('field'), mirrored.get('file').name, await mirrored.get('file').text());

const followed = await fetch(`${base}/redirect?status=302`);
console.log(followed.redirected, followed.url === echo, (await followed.blob()).type);
const manual = await fetch(`${base}/redirect?status=302`, { redirect: 'manual' });
console.log(manual.status, manual.headers.get('location'), await manual.text());
const cause = (error) => console.log(error.message, error.cause.message);
await fetch(`${base}/redirect?status=302`, { redirect: 'error' }).catch(cause);
await fetch(`${base}/loop`).catch(cause);

console.log((await fetch(`${base}/empty`)).body, (await fetch(echo, { method: 'HEAD' })).body);
const zipped = await fetch(`${base}/gzip`);
const copy = zipped.clone();
console.log(await zipped.text(), copy.bodyUsed, (await copy.arrayBuffer()).byteLength);
let size = 0;
for await (const chunk of (await fetch(`${base}/large`)).body) size += chunk.length;
console.log('streamed', size);

connections = 0;
for (let i = 0; i < 10; i++) await (await fetch(echo)).text();
console.log('keep-alive', connections <= 2);
server.close();
server.closeAllConnections();
