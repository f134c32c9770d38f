/** A simulated Node program cannot reach the real network. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TwoNodes } from './two-nodes.ts';

it('no API reaches a real server on loopback', async () => {
  const arrivals: string[] = [];
  const tcp = createServer((socket) => socket.on('data', (data) => arrivals.push(`tcp ${data}`)));
  const udp = createSocket('udp4', (data) => arrivals.push(`udp ${data}`));
  onTestFinished(() => {
    tcp.close();
    udp.close();
  });
  await Promise.all([
    once(tcp.listen(0, '127.0.0.1'), 'listening'),
    once(udp.bind(0, '127.0.0.1'), 'listening'),
  ]);
  const [port, udpPort] = [(tcp.address() as AddressInfo).port, udp.address().port];
  const undici = JSON.stringify(path.resolve('node_modules/undici/index.js'));
  const nodes = new TwoNodes();
  await nodes.start(
    'n1',
    `const url = 'http://127.0.0.1:${port}';
     const { default: undici } = await import(${undici});
     const sockets = [
       () => net.connect(${port}).end('x'),
       () => new net.Socket().connect(${port}, '127.0.0.1').end('x'),
       () => http.get(url),
       () => http.get(url, { agent: false }),
       () => http.get(url, { agent: new (class extends http.Agent {})() }),
       () => new http.ClientRequest(new URL(url)).end(),
     ];
     for (const open of sockets) log(await failure(open()));
     for (const get of [fetch, undici.fetch, undici.request]) log(await get(url).catch(codeOf));
     dgram.createSocket('udp4').send('x', ${udpPort});
     net.createServer().listen(${port}, '127.0.0.1', () => log('the port is free'));`,
  );
  expect(nodes.output).toEqual([...Array(9).fill('ECONNREFUSED'), 'the port is free']);
  // These two would arrive after anything that the program had sent.
  connect(port, '127.0.0.1').end('real');
  udp.send('real', udpPort, '127.0.0.1');
  await expect.poll(() => arrivals.toSorted()).toEqual(['tcp real', 'udp real']);
});
