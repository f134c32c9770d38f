/**
 * Shows the torn job without faultline: `node torn-job.mjs`. strace kills beanstalkd before its Nth write to
 * the binlog, and the restarted server is asked for a job. It needs strace.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const HOST = '127.0.0.1';
const WRITES_MAX = 30;

async function freePort() {
  const server = createServer().listen(0, HOST);
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}

/** Starts a server and sends one request. The response is empty if the server was killed. */
async function request(wrapper, directory, text) {
  const port = await freePort();
  const [program, ...args] = [...wrapper, 'beanstalkd', '-l', HOST, '-p', port, '-b', directory, '-f0'];
  const server = spawn(program, [...args, '-s', 4096], { stdio: 'ignore', detached: true });
  const exit = once(server, 'exit');
  const isRunning = () => server.exitCode === null && server.signalCode === null;
  let response = '';
  for (let isConnected = false; !isConnected && isRunning(); await sleep(20)) {
    const socket = connect(port, HOST, () => {
      isConnected = true;
      socket.write(`${text}\r\nquit\r\n`);
    });
    socket.on('data', (data) => (response += data)).on('error', () => {});
    await new Promise((resolve) => socket.on('close', resolve));
  }
  if (response !== '') process.kill(-server.pid, 'SIGKILL');
  await exit;
  return response;
}

for (let write = 1, put = ''; put === '' && write <= WRITES_MAX; write++) {
  const directory = mkdtempSync(join(tmpdir(), 'torn-job-'));
  const strace = [
    'strace',
    '-P',
    join(directory, 'binlog.1'),
    '-e',
    `inject=write:signal=KILL:when=${write}`,
  ];
  put = await request(strace, directory, 'put 0 0 60 5\r\nhello');
  const reserved = await request([], directory, 'reserve-with-timeout 0');
  console.log(`kill before write ${write}: put ${JSON.stringify(put)}, then ${JSON.stringify(reserved)}`);
  rmSync(directory, { recursive: true });
}
