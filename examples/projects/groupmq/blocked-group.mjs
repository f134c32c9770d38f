// Shows the blocked group without faultline: node blocked-group.mjs reply|kill|request [groupmq-next]
// Starts Redis on 127.0.0.1, and a worker that connects through a proxy. All options are the defaults.
//   reply:   the proxy closes the connection instead of passing on the reply that holds job a1.
//   kill:    the worker is killed while it runs job a1, and a new worker starts.
//   request: the proxy closes the connection instead of passing on the request for a job (a control).
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';

const [mode, library = 'groupmq', workerPort] = process.argv.slice(2);
const { Queue, Worker } = await import(library);
const host = '127.0.0.1';
const open = (port) => new Queue({ redis: new Redis(Number(port), host), namespace: 'jobs' });

if (workerPort) {
  const handler = async (job) => {
    if (mode === 'kill') process.kill(process.pid, 'SIGKILL');
    process.send(job.data);
  };
  new Worker({ queue: open(workerPort), handler })
    .on('error', (error) => console.log(`error event: ${error.message}`))
    .on('stalled', () => console.log('stalled event'))
    .on('failed', () => console.log('failed event'))
    .run();
} else {
  await main();
}

async function main() {
  if (!['reply', 'kill', 'request'].includes(mode)) throw new Error('Pass reply, kill or request.');
  const probe = createServer().listen(0, host);
  await once(probe, 'listening');
  const { port } = probe.address();
  probe.close();
  const children = [
    spawn('redis-server', ['--bind', host, '--port', port, '--save', ''], { stdio: 'ignore' }),
  ];
  process.on('exit', () => {
    for (const child of children) child.kill();
  });
  await sleep(1500);

  const fault = new EventTarget();
  let isArmed = true;
  const proxy = createServer((client) => {
    const upstream = connect(port, host).on('error', () => {});
    client.on('error', () => {}).on('close', () => upstream.destroy());
    const forward = (to, direction, pattern) => (data) => {
      // The delay only saves CPU time, because a worker polls a blocked group without a pause.
      if (!isArmed || mode !== direction || !pattern.test(data)) return setTimeout(() => to.write(data), 20);
      isArmed = false;
      client.destroy();
      fault.dispatchEvent(new Event('done'));
    };
    client.on('data', forward(upstream, 'request', /evalsha/i));
    upstream.on('data', forward(client, 'reply', /"a1"/));
  }).listen(0, host);
  await once(proxy, 'listening');

  const ran = [];
  const startWorker = (workerMode) => {
    const worker = fork(process.argv[1], [workerMode, library, proxy.address().port]);
    children.push(worker);
    return worker.on('message', (name) => ran.push(name));
  };
  const waitForAll = async (seconds) => {
    for (let second = 0; second < seconds && ran.length < 3; second++) await sleep(1000);
  };

  const queue = open(port);
  await queue.add({ groupId: 'a', data: 'a1' });
  const worker = startWorker(mode);
  await (mode === 'kill' ? once(worker, 'exit') : once(fault, 'done'));
  if (mode === 'kill') startWorker('run');
  console.log(`fault: ${mode}`);
  await queue.add({ groupId: 'a', data: 'a2' });
  await queue.add({ groupId: 'b', data: 'b1' });

  // The job timeout is 30 s, the check for stalled jobs runs every 30 s, and the cleanup every 60 to 66 s.
  await waitForAll(150);
  console.log(`of a1, a2 and b1, these ran: ${ran}`);
  if (ran.length === 3) process.exit(0);

  const active = 'groupmq:jobs:g:a:active';
  console.log(`job counts: ${JSON.stringify(await queue.getJobCounts())}`);
  console.log(`length of ${active}: ${await queue.redis.llen(active)}`);
  await queue.redis.del(active);
  await waitForAll(15);
  console.log(`after the deletion of that list, these ran: ${ran}`);
  process.exit(1);
}
