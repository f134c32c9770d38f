/** Follows the source, and reconnects when the connection closes. It responds with an id at the next tick. */
import { randomUUID } from 'node:crypto';
import { WebSocket } from 'ws';
import { serveOperations } from '../operation-server.mjs';

const { HOSTS, PEER_PORT, SETTINGS } = process.env;
const { silenceMs } = JSON.parse(SETTINGS);
const waiting = [];

function follow() {
  const socket = new WebSocket(`ws://${HOSTS.split(',')[0]}:${PEER_PORT}`, { handshakeTimeout: 2000 });
  const watchdog = silenceMs > 0 ? setTimeout(() => socket.terminate(), silenceMs) : undefined;
  socket.on('error', () => {});
  socket.on('message', () => {
    watchdog?.refresh();
    for (const respond of waiting.splice(0)) respond({ type: 'ok', value: randomUUID() });
  });
  socket.on('close', () => {
    console.log('disconnected');
    clearTimeout(watchdog);
    setTimeout(follow, 100);
  });
}

follow();
serveOperations(() => new Promise((respond) => waiting.push(respond)));
