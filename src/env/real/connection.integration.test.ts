import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { FRAME_HEADER_BYTES } from '../wire/frames.ts';
import { Reader } from '../wire/reader.ts';
import { Connection, type ConnectionEvents } from './connection.ts';
import { adopt, dial } from './sockets.ts';
import { Turn } from './turn.ts';

const IGNORED: ConnectionEvents = { onFrame() {}, onSign() {}, onMalformed() {}, onClose() {} };

/** A dialled connection, whose accepted end reports to `events`. */
async function connectedTo(events: Partial<ConnectionEvents>): Promise<Connection> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const dialled = new Connection((onBytes) => dial('127.0.0.1', port, onBytes), new Turn(), IGNORED);
  const [socket] = (await once(server, 'connection')) as [Socket];
  const accepted = new Connection((onBytes) => adopt(socket, onBytes), new Turn(), { ...IGNORED, ...events });
  onTestFinished(async () => {
    dialled.destroy();
    accepted.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  return dialled;
}

test('decoded messages stay intact while later ones reuse the receive buffers', async () => {
  const sizes = [3, 700_000, 100, 300_000, 2000, 700_000];
  const sent = sizes.map((size, i) => new Uint8Array(size).fill(i + 1));
  const received: Uint8Array[] = [];
  const dialled = await connectedTo({
    onFrame: (bytes, start, end) => received.push(new Reader(bytes, start + FRAME_HEADER_BYTES, end).bytes()),
  });
  for (const message of sent) dialled.send(message, (bytes, to) => to.bytes(bytes));
  await expect.poll(() => received.length, { timeout: 20_000 }).toBe(sent.length);
  expect(received.map((bytes, i) => Buffer.compare(bytes, sent[i]!))).toEqual(sizes.map(() => 0));
  expect(received.map(({ buffer }) => buffer.byteLength)).toEqual(sizes);
});

test('an accepted connection notices that its peer has closed', async () => {
  let closes = 0;
  const dialled = await connectedTo({ onClose: () => closes++ });
  dialled.destroy();
  await expect.poll(() => closes, { timeout: 20_000 }).toBe(1);
});

test('a socket without a native handle is read through its events', async () => {
  const socket = new PassThrough().pause();
  const received = new Promise<Uint8Array>((resolve) => adopt(socket as unknown as Socket, resolve));
  socket.write(Buffer.of(1, 2, 3));
  expect(await received).toStrictEqual(Uint8Array.of(1, 2, 3));
});
