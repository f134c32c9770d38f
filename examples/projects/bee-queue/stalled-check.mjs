// Shows the crash without faultline: node stalled-check.mjs callback|event
// Starts Redis on 127.0.0.1. A proxy closes one connection during a repeated check for stalled jobs.
// With "event", which is the control, checkStalledJobs gets no callback.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import Queue from 'bee-queue';

const host = '127.0.0.1';
const probe = createServer().listen(0, host);
await once(probe, 'listening');
const { port } = probe.address();
probe.close();
const server = spawn('redis-server', ['--bind', host, '--port', port, '--save', ''], { stdio: 'ignore' });
process.on('exit', () => server.kill());
await sleep(1500);

let isArmed = false;
const proxy = createServer((client) => {
  const upstream = connect(port, host).on('error', () => {});
  upstream.pipe(client.on('error', () => {}));
  client.on('data', (data) => {
    if (!isArmed || !data.includes('stallBlock')) return upstream.write(data);
    isArmed = false;
    client.destroy();
    upstream.destroy();
  });
}).listen(0, host);
await once(proxy, 'listening');

const log = (source) => (error) => error && console.log(`${source}: ${error.message}`);
const queue = new Queue('jobs', { redis: { host, port: proxy.address().port } }).on('error', log('event'));
queue.process(async () => {});
await queue.checkStalledJobs(500, process.argv[2] === 'callback' ? log('callback') : undefined);
isArmed = true;
await sleep(2500);
console.log('survived');
process.exit();
