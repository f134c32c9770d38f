// Connections, half-close, backpressure, timeouts and Unix sockets.
import { once } from 'node:events';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { inherits } from 'node:util';

async function listen(options, onConnection) {
  const server = net.createServer(options, onConnection).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return server;
}
const connect = (server, options) =>
  net.connect({ port: server.address().port, host: '127.0.0.1', ...options });
const closed = (emitter) => new Promise((resolve) => emitter.once('close', resolve));

{
  const server = await listen({}, (socket) => socket.pipe(socket));
  const client = connect(server);
  const events = [];
  for (const name of ['connect', 'ready', 'finish', 'end', 'close']) client.on(name, () => events.push(name));
  console.log('before', client.connecting, client.pending, client.readyState, client.remoteAddress);
  client.write('hé');
  client.write(new Uint8Array([108, 108]));
  client.write('6f', 'hex');
  console.log('written', client.bytesWritten);
  await once(client, 'connect');
  console.log('after', client.connecting, client.pending, client.readyState, client.remoteAddress);
  console.log(client.remoteFamily, client.remotePort === server.address().port, client.localAddress);
  let echo = '';
  client.setEncoding('utf8').on('data', (chunk) => (echo += chunk));
  client.end();
  console.log('hadError', await closed(client));
  console.log(echo, events, client.bytesRead, client.bytesWritten, client.readyState, client.address());
  console.log(client instanceof net.Socket, server instanceof net.Server, server.listening);
  await closed(server.close());
  console.log(server.listening, server.address());
}

{
  const server = await listen({ allowHalfOpen: true }, (socket) => {
    socket.resume().on('end', async () => {
      await sleep(20);
      socket.end(`${socket.readyState} after ${socket.bytesRead} bytes`);
    });
  });
  console.log('half-close:', await text(connect(server).end('question')));
  server.close();
}

{
  const server = await listen({ pauseOnConnect: true });
  const client = connect(server);
  const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  const size = 24 << 20;
  let isFlushed = false;
  console.log(
    'write returns',
    client.write(Buffer.alloc(size, 7), () => (isFlushed = true)),
  );
  await sleep(50);
  console.log('flushed to a paused reader', isFlushed, socket.bytesRead);
  let received = 0;
  socket.on('data', (chunk) => (received += chunk.length)).resume();
  await once(client, 'drain');
  await closed(client.end().resume());
  console.log('flushed', isFlushed, received === size);
  server.close();
}

{
  const server = await listen({}, (socket) => socket.resume());
  const client = connect(server, { timeout: 30 });
  await Promise.all([once(client, 'timeout'), once(server, 'connection')]);
  console.log('timeout', client.timeout, client.destroyed);
  console.log('connections', await new Promise((resolve) => server.getConnections((_, n) => resolve(n))));
  const order = [];
  server.close(() => order.push('server closed'));
  await sleep(20);
  order.push('client ends');
  client.end();
  await closed(server);
  console.log(order);
}

{
  const server = await listen({}, (socket) => socket.end('again'));
  const client = new net.Socket();
  for (let i = 0; i < 2; i++) {
    let got = '';
    client.removeAllListeners('data').on('data', (chunk) => (got += chunk));
    await closed(client.connect(server.address().port, '127.0.0.1'));
    console.log('reconnected', got);
  }
  let got = '';
  const callback = (size, buffer) => {
    got += buffer.toString('utf8', 0, size);
  };
  await closed(connect(server, { onread: { buffer: Buffer.alloc(2), callback } }));
  console.log('onread', got);
  const lookup = (_name, _options, done) => done(null, [{ address: '127.0.0.1', family: 4 }]);
  console.log('lookup', await text(connect(server, { host: 'custom', lookup })));
  server.close();
}

{
  const server = await listen({}, (socket) => socket.resume());
  server.maxConnections = 1;
  const first = connect(server);
  await once(server, 'connection');
  const second = connect(server).resume();
  const [[dropped]] = await Promise.all([once(server, 'drop'), closed(second)]);
  console.log('dropped', dropped.remoteAddress);
  first.destroy();
  server.close();
}

{
  function Legacy() {
    net.Server.call(this, (socket) => socket.end(`unix ${socket.remoteAddress}`));
  }
  inherits(Legacy, net.Server);
  const server = new Legacy().listen('conformance.sock');
  await once(server, 'listening');
  console.log(server.address(), await text(net.connect('./conformance.sock')));
  server.close();
}

// Neither of these keeps the process alive.
const idle = (await listen({}, (socket) => socket.unref())).unref();
await once(connect(idle).unref(), 'connect');
console.log('done');
