// cases: server client
// More HTTP parsers are freed at once than Node keeps for reuse. Streams stand in for sockets, of which a
// machine may allow fewer.
import http from 'node:http';
import { PassThrough } from 'node:stream';

const COUNT = 1100;
const server = http.createServer();
const sockets = Array.from({ length: COUNT }, () => new PassThrough());
let closed = 0;
for (const socket of sockets) {
  socket.on('close', () => closed++);
  if (process.argv[2] === 'server') server.emit('connection', socket);
  else http.request({ createConnection: () => socket }).on('error', () => {});
}
setImmediate(() => {
  for (const socket of sockets) socket.destroy();
});
process.on('exit', () => console.log(closed));
