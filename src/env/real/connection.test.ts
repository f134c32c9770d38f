import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, test } from 'vitest';
import { FRAME_HEADER_BYTES } from '../wire/frames.ts';
import { Reader } from '../wire/reader.ts';
import { Connection, type ConnectionEvents } from './connection.ts';
import { Turn } from './turn.ts';

const DEAF: ConnectionEvents = { onFrame() {}, onSign() {}, onMalformed() {}, onClose() {} };

test('the bytes of a message are copied, so retaining them does not retain the chunk', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  const accepted = new Promise<Socket>((resolve) => server.once('connection', resolve));
  await new Promise((resolve) => server.once('listening', resolve));
  const there = new Connection(connect((server.address() as AddressInfo).port), new Turn(), DEAF);
  const socket = await accepted;
  const got = new Promise<Uint8Array>((resolve) => {
    const onFrame: ConnectionEvents['onFrame'] = (bytes, start, end) =>
      resolve(new Reader(bytes, start + FRAME_HEADER_BYTES, end).bytes());
    new Connection(socket, new Turn(), { ...DEAF, onFrame });
  });
  there.send(Uint8Array.of(1, 2, 3), (message, to) => to.bytes(message));
  const bytes = await got;
  expect([...bytes]).toEqual([1, 2, 3]);
  expect(bytes.buffer.byteLength).toBe(3);
  there.destroy();
  socket.destroy();
  await new Promise((resolve) => server.close(resolve));
});
