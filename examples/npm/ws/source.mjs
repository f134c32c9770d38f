/** Sends a tick to each subscriber five times a second. */
import { WebSocketServer } from 'ws';

const server = new WebSocketServer({ host: process.env.HOST, port: Number(process.env.PEER_PORT) });
server.on('connection', (socket) => socket.on('error', () => {}));
setInterval(() => {
  for (const socket of server.clients) socket.send('tick');
}, 200);
