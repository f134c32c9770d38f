/**
 * Lists in a Yjs document. Each node follows every other over a WebSocket, and resyncs when it reconnects.
 */
import { WebSocket, WebSocketServer } from 'ws';
import * as Y from 'yjs';
import { serveOperations } from '../operation-server.mjs';

const { ID: replica, HOST, HOSTS, PEER_PORT } = process.env;
const POSITIONS = 8;
const SILENCE_MS_MAX = 2000;
const doc = new Y.Doc();

const followers = new WebSocketServer({ host: HOST, port: Number(PEER_PORT) });
followers.on('connection', (socket) => {
  socket.on('error', () => {});
  socket.on('message', (stateVector) => socket.send(Y.encodeStateAsUpdate(doc, stateVector)));
});
doc.on('update', (update, origin) => {
  if (origin !== 'peer') for (const socket of followers.clients) socket.send(update);
});
setInterval(() => {
  for (const socket of followers.clients) socket.ping();
}, SILENCE_MS_MAX / 4);

function follow(host) {
  const socket = new WebSocket(`ws://${host}:${PEER_PORT}`);
  const watchdog = setTimeout(() => socket.terminate(), SILENCE_MS_MAX);
  socket.on('open', () => socket.send(Y.encodeStateVector(doc)));
  socket.on('ping', () => watchdog.refresh());
  socket.on('message', (update) => Y.applyUpdate(doc, update, 'peer'));
  socket.on('error', () => {});
  socket.on('close', () => {
    clearTimeout(watchdog);
    setTimeout(follow, 200, host);
  });
}
for (const host of HOSTS.split(',')) if (host !== HOST) follow(host);

serveOperations(({ f, key, value }) => {
  const list = doc.getArray(String(key));
  if (f === 'read') return { type: 'ok', value: { value: list.toArray(), replica } };
  if (f === 'add') list.insert(Math.min(value % POSITIONS, list.length), [value]);
  else if (list.toArray().includes(value)) list.delete(list.toArray().indexOf(value));
  return { type: 'ok', value: { replica } };
});
