/** The simulator's HTTP/2 client against Node's own server, on loopback. */
import { once } from 'node:events';
import http2 from 'node:http2';
import net from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { ClientSession } from './session.ts';

const POST = { ':method': 'POST', ':path': '/' };

async function connected(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const unsupported = (api) => {
    throw new Error(`${api} is not simulated`);
  };
  const socket = net.connect(server.address().port, '127.0.0.1');
  const session = new ClientSession({ defer: setImmediate, unsupported }, 'test', socket);
  onTestFinished(() => {
    session.destroy();
    server.close();
  });
  return session;
}

const serving = (onStream, options = {}) => connected(http2.createServer(options).on('stream', onStream));

it('exchanges bodies that exceed the windows, with padding and trailers', async () => {
  const echo = (stream) => {
    stream.respond({}, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ done: 'yes' })).pipe(stream);
  };
  const paddingStrategy = http2.constants.PADDING_STRATEGY_ALIGNED;
  const session = await serving(echo, { paddingStrategy, settings: { initialWindowSize: 5000 } });
  await once(session, 'remoteSettings');
  const body = Buffer.from(Array.from({ length: 300_001 }, (_, i) => i % 251));
  const stream = session.request(POST).end(body);
  const [[trailers], received] = await Promise.all([once(stream, 'trailers'), buffer(stream)]);
  expect([trailers.done, received.equals(body)]).toEqual(['yes', true]);
});

it('decodes every character of a header, with a full table and a block of two frames', async () => {
  const session = await serving((stream, { echo }) =>
    stream.respond({ echo, via: 'v', 'www-authenticate': 'w' }, { endStream: true }),
  );
  // The server uses the Huffman code only where it saves bytes.
  const texts = Array.from({ length: 224 }, (_, i) => `${'a'.repeat(20)}${String.fromCharCode(32 + i)}a`);
  const valid = texts.filter((text) => !text.includes('\x7f'));
  for (const echo of [...valid, ...valid.slice(-70).reverse(), 'X'.repeat(20_000)]) {
    const [headers] = await once(
      session
        .request({ echo, ...POST })
        .end()
        .resume(),
      'response',
    );
    expect(headers).toMatchObject({ ':status': 200, echo, via: 'v', 'www-authenticate': 'w' });
  }
});

it('ends a paused stream whose data has been read', async () => {
  const session = await serving((stream) => stream.end('x'));
  const stream = session.request(POST).end();
  await once(
    stream.on('data', () => stream.pause()),
    'end',
  );
});

it('reports the code of a reset, and lets open streams finish after GOAWAY', async () => {
  const session = await serving((stream, { refuse }) => {
    if (refuse) return stream.on('error', () => {}).close(http2.constants.NGHTTP2_REFUSED_STREAM);
    stream.session.close();
    stream.end('last');
  });
  const refused = session.request({ ...POST, refuse: 1 });
  await once(refused, 'close');
  expect(refused.rstCode).toBe(http2.constants.NGHTTP2_REFUSED_STREAM);
  const [last] = await Promise.all([buffer(session.request(POST).end()), once(session, 'close')]);
  expect(String(last)).toBe('last');
});

it('rejects an HTTP/1 server, and names what it does not simulate', async () => {
  const session = await connected(
    net.createServer((socket) => socket.resume().end('HTTP/1.1 400 Bad\r\n\r\n')),
  );
  expect(() => session.request({ ':path': '/' })).toThrow('other than POST is not simulated');
  expect((await once(session, 'error'))[0].message).toContain('does not speak HTTP/2');
});
