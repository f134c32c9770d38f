// The errors of sockets and servers.
import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const show = (label, error) => {
  const { name, code, errno, syscall, address } = error;
  console.log(label, { name, code, errno, syscall, address }, error.message.replace(/:\d{4,5}/, ':PORT'));
};
const failure = async (emitter) => (await once(emitter, 'error'))[0];
function thrown(label, fn) {
  try {
    fn();
  } catch (error) {
    console.log(label, error.name, error.code);
  }
}

const server = net.createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
const { port } = server.address();
async function pair(options) {
  const client = net.connect({ port, host: '127.0.0.1', ...options });
  const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  return [client, socket];
}

show('in use', await failure(net.createServer().listen(port, '127.0.0.1')));
show('not local', await failure(net.createServer().listen(port, '192.0.2.1')));
show('no such socket', await failure(net.connect('missing.sock')));
thrown('listen twice', () => server.listen(0));
thrown('bad port', () => net.connect(70000, '127.0.0.1'));
thrown('bad listen port', () => net.createServer().listen(-1));
thrown('no port', () => net.connect({}));
thrown('bad timeout', () => new net.Socket().setTimeout(-1));
thrown('bad chunk', () => new net.Socket().write(5));
show('not running', await new Promise((resolve) => net.createServer().close(resolve)));
const unconnected = new net.Socket();
unconnected.write('x');
show('not connected', await failure(unconnected));

{
  const [client, socket] = await pair();
  socket.resetAndDestroy();
  const hadError = new Promise((resolve) => client.on('close', resolve));
  show('reset', await failure(client));
  console.log('hadError', await hadError);
}
{
  const [client, socket] = await pair();
  socket.end();
  await once(client.resume(), 'end');
  await sleep(0);
  show('write after FIN', await new Promise((resolve) => client.on('error', () => {}).write('x', resolve)));
}
{
  const [client, socket] = await pair({ allowHalfOpen: true });
  socket.destroy();
  await once(client.resume(), 'end');
  const writer = setInterval(() => client.write('x'), 5);
  show('write to a closed peer', await failure(client));
  clearInterval(writer);
}
{
  const [client, socket] = await pair();
  socket.pause();
  client.on('error', () => {});
  const written = new Promise((resolve) => client.write(Buffer.alloc(24 << 20), resolve));
  await sleep(20);
  socket.destroy();
  console.log('close with unread data', (await failure(client)).code);
  await written;
}
{
  const [client] = await pair();
  client.end();
  client.write('x');
  show('write after end', await failure(client));
}
{
  const controller = new AbortController();
  const [client] = await pair({ signal: controller.signal });
  controller.abort();
  console.log('aborted', (await failure(client)).code);
}

server.close();
const refused = net.connect(port, '127.0.0.1');
const pending = new Promise((resolve) => refused.write('x', resolve));
show('refused', await failure(refused));
console.log('pending write', (await pending).code);
