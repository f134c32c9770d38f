/** A replica that sends its updates to the hub until they are acknowledged, and ignores duplicates. */
import { io } from 'socket.io-client';
import { apply, serveReplica } from '../broadcast-replica.mjs';

const { ID, HOSTS, PEER_PORT } = process.env;
const [hub] = HOSTS.split(',');

const socket = io(`http://${hub}:${PEER_PORT}`, { timeout: 2000, reconnectionDelayMax: 1000 });
const unacknowledged = new Set();
const send = (update) => socket.emit('update', update, () => unacknowledged.delete(update));
socket.on('connect', () => {
  console.log(`connected, recovered: ${socket.recovered}`);
  for (const update of unacknowledged) send(update);
});
socket.on('disconnect', (reason) => console.log(`disconnected: ${reason}`));

const applied = new Set();
socket.on('updates', (updates) => {
  for (const update of updates) {
    if (update.origin !== ID && !applied.has(update.id)) apply(update);
    applied.add(update.id);
  }
});

serveReplica((update) => {
  unacknowledged.add(update);
  if (socket.connected) send(update);
});
