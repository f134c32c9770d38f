/** A Socket.IO server that relays each update to all replicas. */
import { createServer } from 'node:http';
import { Server } from 'socket.io';

const { HOST, PEER_PORT, SETTINGS } = process.env;
const { recovery, authenticationMs } = JSON.parse(SETTINGS);

const server = createServer().listen(Number(PEER_PORT), HOST);
const io = new Server(server, {
  pingInterval: 1000,
  pingTimeout: 1000,
  connectionStateRecovery: recovery === 'on' ? { skipMiddlewares: authenticationMs === 0 } : undefined,
});
// Stands for a lookup in a session store.
if (authenticationMs > 0) io.use((_socket, next) => setTimeout(next, authenticationMs));

const updates = new Map();
io.on('connection', (socket) => {
  console.log(`${socket.id} connected, recovered: ${socket.recovered}`);
  socket.on('disconnect', (reason) => console.log(`${socket.id} disconnected: ${reason}`));
  // As the documentation requires, a client whose session was not recovered gets the whole state.
  if (!socket.recovered) socket.emit('updates', [...updates.values()]);
  socket.on('update', (update, acknowledge) => {
    if (!updates.has(update.id)) io.emit('updates', [update]);
    updates.set(update.id, update);
    acknowledge();
  });
});
