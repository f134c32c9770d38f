// Less common uses of sockets: overlapping connects, and the files of Unix sockets.
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';

const server = net.createServer((socket) => socket.on('error', () => {}).resume());
await once(server.listen(0, '127.0.0.1'), 'listening');
const connect = (socket) => socket.connect(server.address().port, '127.0.0.1');
const outcome = (socket) =>
  once(socket, 'connect').then(
    () => 'connect',
    (error) => error.code,
  );

const live = new net.Socket();
console.log('first', await outcome(connect(live)));
const { localPort } = live;
console.log('second', await outcome(connect(live)), live.localPort === localPort);
console.log('third', await outcome(connect(live)), live.destroyed);
console.log('while connecting', await outcome(connect(connect(new net.Socket()))));
server.close();

const listen = (path) => {
  const unix = net.createServer();
  return once(unix.listen(path), 'listening').then(
    () => unix,
    (error) => error.code,
  );
};
const unix = await listen('s.sock');
fs.chmodSync('s.sock', 0o600);
console.log(fs.statSync('s.sock').isSocket(), fs.statSync('s.sock').mode.toString(8), fs.readdirSync('.'));
// A second name outlives the server, as the socket of a killed one does.
fs.linkSync('s.sock', 'stale.sock');
unix.close();
console.log(fs.existsSync('s.sock'), await listen('stale.sock'), await listen('missing/s.sock'));
console.log(await outcome(net.connect('stale.sock')), await outcome(net.connect('s.sock')));
