import { once } from 'node:events';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import target from './target.mjs';

/** Performs the operation on a minimal NATS server, which gives every publish this reply. */
async function outcomeWith(reply, workload, f) {
  const body = JSON.stringify(reply);
  const server = createServer((socket) => {
    let subscription: string;
    socket.write('INFO {"version":"2.15.1","headers":true,"max_payload":1024}\r\n');
    createInterface(socket).on('line', (line) => {
      const [verb, , argument] = line.split(' ');
      if (verb === 'PING') socket.write('PONG\r\n');
      if (verb === 'SUB') subscription = argument;
      if (verb === 'HPUB') socket.write(`MSG ${argument} ${subscription} ${body.length}\r\n${body}\r\n`);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = await target.clients[workload]({ host: `127.0.0.1:${server.address().port}` });
  onTestFinished(() => client.close().finally(() => server.close()));
  return client.invoke({ f, key: 0, value: 1 }, new AbortController().signal);
}

it.each([
  ['set', 'add'],
  ['queue', 'enqueue'],
])('%s: the rejection of a repeat in flight is expected, and no other error is', async (workload, f) => {
  const rejection = (code: number, description: string) => ({ error: { err_code: code, description } });
  expect(await outcomeWith({ seq: 1 }, workload, f)).toEqual({ type: 'ok' });
  expect(await outcomeWith(rejection(10158, 'in process'), workload, f)).toMatchObject({
    type: 'info',
    error: 'crash',
  });
  await expect(outcomeWith(rejection(10077, 'store failed'), workload, f)).rejects.toThrow('store failed');
});
