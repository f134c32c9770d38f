/** The tunnel, with its relay as a process on this machine and servers on loopback in place of containers. */
import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { Transform } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { compiledPath } from '../../linux/paths.ts';
import { Multiplexer } from './multiplexer.ts';
import { PortForward } from './port-forward.ts';
import { Redirect } from './redirect.ts';

const HOST = '127.0.0.1';
const RELAY = compiledPath(fileURLToPath(new URL('./relay-process.ts', import.meta.url)));

let cleanups: (() => unknown)[];
let tunnel: Multiplexer;
let redirect: Redirect;
let tunnelledBytes: number;

beforeEach(async () => {
  const relay = spawn(process.execPath, [RELAY], { stdio: ['pipe', 'pipe', 'inherit'] });
  tunnelledBytes = 0;
  // Splits every chunk, so that frames and their headers arrive in pieces.
  const pieces = new Transform({
    transform(chunk, _, done) {
      tunnelledBytes += chunk.length;
      this.push(chunk.subarray(0, 3));
      done(null, chunk.subarray(3));
    },
  });
  tunnel = new Multiplexer(relay.stdout.pipe(pieces), relay.stdin);
  await tunnel.ready;
  redirect = await Redirect.open(tunnel, [HOST]);
  cleanups = [() => redirect.close(), () => tunnel.close(), () => once(relay.stdin.end() && relay, 'exit')];
});

afterEach(async () => {
  for (const cleanup of cleanups) await cleanup();
});

async function listen(server: Server, port = 0): Promise<number> {
  cleanups.push(() => server.close());
  await once(server.listen(port, HOST), 'listening');
  return (server.address() as AddressInfo).port;
}

function serve(handle: (socket: Socket) => void, port = 0): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, (socket) => handle(socket.on('error', () => {})));
  return listen(server, port);
}

async function closedPort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  await once(server.close(), 'close');
  return port;
}

/** What a client observes after it has sent a request. */
function observe(port: number): Promise<string[]> {
  const seen: string[] = [];
  const socket = connect(port, HOST, () => seen.push('connect'));
  socket.on('data', (data) => seen.push(`data ${data}`)).on('end', () => seen.push('end'));
  socket.on('error', (error: NodeJS.ErrnoException) => seen.push(`${error.syscall} ${error.code}`));
  socket.write('request');
  return new Promise((resolve) => socket.on('close', () => resolve(seen)));
}

describe('a client observes the same as without the tunnel', () => {
  test.each([
    ['a refused connection', closedPort, ['connect ECONNREFUSED']],
    [
      'a reset',
      () => serve((s) => s.once('data', () => s.resetAndDestroy())),
      ['connect', 'read ECONNRESET'],
    ],
    ['a response', () => serve((s) => s.once('data', () => s.end('ok'))), ['connect', 'data ok', 'end']],
    ['a server that speaks first', () => serve((s) => s.resume().end('hi')), ['connect', 'data hi', 'end']],
  ])('%s', async (_, start, expected) => {
    const port = await start();
    const before = tunnelledBytes;
    expect(await observe(port)).toEqual(expected);
    expect(tunnelledBytes).toBeGreaterThan(before);
    redirect.close();
    expect(await observe(port)).toEqual(expected);
  });

  test('fetch', async () => {
    const port = await listen(createHttpServer((request, response) => response.end(request.headers.host)));
    expect(await (await fetch(`http://${HOST}:${port}`)).text()).toBe(`${HOST}:${port}`);
    expect(tunnelledBytes).toBeGreaterThan(100);
    const closed = await closedPort();
    await expect(fetch(`http://${HOST}:${closed}`)).rejects.toMatchObject({
      cause: { code: 'ECONNREFUSED', address: HOST, port: closed },
    });
  });
});

test('data beyond the window arrives intact on concurrent connections, after a half-close', async () => {
  const port = await serve((socket) => socket.pipe(socket));
  const hash = (bytes: Buffer) => createHash('sha256').update(bytes).digest('hex');
  const sent = [0, 1, 70_000, 5_000_000, 3_000_000].map((size) => randomBytes(size));
  const echoed = await Promise.all(sent.map((bytes) => connect(port, HOST).end(bytes).toArray()));
  expect(echoed.map((chunks) => hash(Buffer.concat(chunks)))).toEqual(sent.map(hash));
});

test('a server that does not read stalls only its own connection', async () => {
  const stalled = connect(await serve(() => {}), HOST).on('error', () => {});
  cleanups.unshift(() => stalled.destroy());
  stalled.write(Buffer.alloc(64 * 1024 * 1024));
  const port = await serve((socket) => socket.pipe(socket));
  for (let i = 0; i < 50; i++) expect(`${await connect(port, HOST).end('a').toArray()}`).toBe('a');
  expect(stalled.writableLength).toBeGreaterThan(0);
});

test('a client that gives up while it connects leaves no connection open', async () => {
  const closed = vi.fn();
  const port = await serve((socket) => socket.resume().on('end', closed).on('close', closed));
  const socket = connect(port, HOST).on('lookup', () => socket.destroy());
  await vi.waitFor(() => expect(closed).toHaveBeenCalled(), 20_000);
});

test('a forwarded port resets one connection to a dead node, and refuses others until it is back', async () => {
  redirect.close();
  const port = await closedPort();
  const holder = createServer();
  await listen(holder, port);
  const from = { host: HOST, port: await closedPort() };
  await once(holder.close(), 'close');
  const onFailure = vi.fn();
  const forward = new PortForward({ from, to: { host: HOST, port }, onFailure });
  cleanups.push(() => forward.close());
  await forward.listen();
  expect((await observe(from.port)).at(-1)).toMatch(/ECONNRESET/);
  expect(await observe(from.port)).toEqual(['connect ECONNREFUSED']);
  await serve((socket) => socket.once('data', () => socket.end('ok')), port);
  await expect.poll(() => observe(from.port), { timeout: 20_000 }).toEqual(['connect', 'data ok', 'end']);
  expect(onFailure).not.toHaveBeenCalled();
});
