/** Without faultline: `node middleware.mjs` emits an event while a recovered session is in a middleware. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Server } from 'socket.io';
import { io as connect } from 'socket.io-client';

const server = createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
const io = new Server(server, { connectionStateRecovery: { skipMiddlewares: false } });
io.use((socket, next) => {
  if (socket.recovered) setTimeout(() => io.emit('event', 'during the middleware'), 10);
  setTimeout(next, 20);
});

const received = [];
const client = connect(`http://127.0.0.1:${server.address().port}`, { transports: ['websocket'] });
client.on('event', (text) => received.push(text));
const [socket] = await once(io, 'connection');
io.emit('event', 'before');
await sleep(100);

client.io.engine.close();
await once(socket, 'disconnect');
io.emit('event', 'while disconnected');
await once(io, 'connection');
io.emit('event', 'after');
await sleep(100);
console.log({ recovered: client.recovered, received });
process.exit();
