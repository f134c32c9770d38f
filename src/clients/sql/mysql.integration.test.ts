/** The first login of a user on MySQL 8, against a server that speaks only that part of the protocol. */
import { generateKeyPairSync, privateDecrypt } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { connectMysql } from './mysql.ts';

const NONCE = 'abcdefghijklmnopqrst';
/** It offers protocol 4.1, secure connections and authentication plug-ins, but no TLS. */
const GREETING =
  `\x0a8.4.2\0\x01\0\0\0${NONCE.slice(0, 8)}\0\0\x82\x2d\x02\0\x08\0\x15${'\0'.repeat(10)}` +
  `${NONCE.slice(8)}\0caching_sha2_password\0`;
const FULL_AUTHENTICATION = '\x01\x04';
const OK = '\0\0\0\x02\0\0\0';

async function readBytes(socket: Socket, length: number): Promise<Buffer> {
  for (;;) {
    const bytes = socket.read(length);
    if (bytes !== null) return bytes;
    await once(socket, 'readable');
  }
}

async function receivedPassword(socket: Socket): Promise<string> {
  const send = (sequence: number, text: string): void => {
    socket.write(String.fromCharCode(text.length % 256, text.length >> 8, 0, sequence) + text, 'latin1');
  };
  const receive = async () => readBytes(socket, (await readBytes(socket, 4)).readUIntLE(0, 3));
  send(0, GREETING);
  await receive();
  send(2, FULL_AUTHENTICATION);
  await receive();
  send(4, `\x01${publicKey.export({ type: 'spki', format: 'pem' })}`);
  const masked = privateDecrypt(privateKey, await receive());
  send(6, OK);
  return String.fromCharCode(...masked.map((byte, i) => byte ^ NONCE.charCodeAt(i)));
}

const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });

it("sends the password encrypted with the server's key", async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const [password, sql] = await Promise.all([
    once(server, 'connection').then(([socket]) => receivedPassword(socket)),
    connectMysql({ host: '127.0.0.1', port, user: 'app', password: 'secret12' }),
  ]);
  sql.close();
  expect(password).toBe('secret12\0');
});
