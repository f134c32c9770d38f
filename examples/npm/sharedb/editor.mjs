/** A ShareDB client that reconnects. An add is acknowledged when ShareDB reports its operation as applied. */
import { WebSocket } from 'ws';
import { serveOperations } from '../operation-server.mjs';

const { HOSTS, PEER_PORT, SETTINGS } = process.env;
const { Connection } = (await import(`${JSON.parse(SETTINGS).package}/lib/client/index.js`)).default;
const hub = `${HOSTS.split(',')[0]}:${PEER_PORT}`;

function dial() {
  const socket = new WebSocket(`ws://${hub}`, { handshakeTimeout: 2000 });
  socket.on('upgrade', (response) => response.socket.setKeepAlive(true, 1000)).on('error', () => {});
  return socket.on('close', () => {
    console.log('disconnected');
    setTimeout(() => connection.bindToSocket(dial()), 100);
  });
}

const connection = new Connection(dial());
const document = connection.get('sets', 'all');
await new Promise((resolve) => document.subscribe(resolve));

const add = (key, value) =>
  new Promise((resolve) =>
    document.submitOp([{ p: [`${key} ${value}`], oi: 1 }], (error) =>
      resolve(error ? { type: 'info', error: 'crash' } : { type: 'ok' }),
    ),
  );
const read = (key) =>
  fetch(`http://${hub}/${key}`)
    .then(async (response) => ({ type: 'ok', value: await response.json() }))
    .catch(() => ({ type: 'fail', error: 'unavailable' }));

serveOperations(({ f, key, value }) => (f === 'add' ? add(key, value) : read(key)));
