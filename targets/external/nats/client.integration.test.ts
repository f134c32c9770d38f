/** The client against a mock that speaks the NATS text protocol on a loopback address of its own. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { CLIENT_PORT, SetClient } from './client.ts';

const NO_RESPONDERS = Symbol('no responders');

/** `deliver` sends a message to the subject on which the request expects its reply. */
type Handler = (subject: string, payload: string, deliver: (data: string, ack: string) => void) => unknown;

async function clientOf(handle: Handler, nodeCount = 3): Promise<SetClient> {
  const host = `127.${randomInt(200, 255)}.${randomInt(256)}.${randomInt(2, 255)}`;
  const server = createServer((socket) => {
    const subscriptions = new Map<string, string>();
    const sidOf = (inbox: string) =>
      subscriptions.get(inbox) ?? subscriptions.get(inbox.replace(/[^.]+$/, '*'));
    let request: string[] | undefined;
    socket.write(`INFO ${JSON.stringify({ version: '2.9.10', headers: true, max_payload: 65_536 })}\r\n`);
    socket.on('error', () => {});
    createInterface({ input: socket, crlfDelay: Infinity }).on('line', (line) => {
      if (request === undefined) {
        const [verb, ...args] = line.split(' ');
        if (verb === 'PING') socket.write('PONG\r\n');
        if (verb === 'SUB') subscriptions.set(args[0]!, args[1]!);
        if (verb === 'PUB' || verb === 'HPUB') request = args;
        return;
      }
      if (line === '' && request.at(-1) !== '0') return;
      if (line.startsWith('NATS/1.0')) return;
      const [subject, inbox] = request as [string, string];
      request = undefined;
      const deliver = (data: string, ack = '') =>
        socket.write(
          `MSG ${ack ? 'set.0' : inbox} ${sidOf(inbox)} ${ack && `${ack} `}${data.length}\r\n${data}\r\n`,
        );
      const reply = handle(subject, line, deliver);
      if (reply === NO_RESPONDERS)
        socket.write(`HMSG ${inbox} ${sidOf(inbox)} 16 16\r\nNATS/1.0 503\r\n\r\n\r\n`);
      else if (reply !== undefined) deliver(JSON.stringify(reply));
    });
  });
  await once(server.listen(CLIENT_PORT, host), 'listening');
  const nodes = Array.from({ length: nodeCount }, (_, i) => ({ id: `n${i + 1}`, host }));
  const client = await SetClient.open({ id: 'n1', host, nodes, settings: {}, installFolder: '' });
  onTestFinished(async () => {
    await client.close();
    server.close();
  });
  return client;
}

const ADD = { f: 'add', key: 0, value: 7 };
const READ = { f: 'read', key: 0, value: null };

it('a 503 without responders is a definite failure', async () => {
  const client = await clientOf(() => NO_RESPONDERS);
  expect(await client.invoke(ADD)).toEqual({ type: 'fail', error: 'unavailable' });
});

it('a 503 from JetStream is thrown, and the target does not declare it definite', async () => {
  const client = await clientOf(() => ({
    error: { code: 503, err_code: 10_077, description: 'store failed' },
  }));
  await expect(client.invoke(ADD)).rejects.toThrow('store failed');
  expect((await import('./index.ts')).default.errors).toBeUndefined();
});

it('a read waits for a lagging replica to deliver everything before its barrier', async () => {
  const stream = ['1', 'barrier of another read', '2'];
  const client = await clientOf((subject, payload, deliver) => {
    if (subject === 'set.0') return { stream: 'main', seq: stream.push(payload) };
    // The replica has applied only the first message, and reports none pending.
    if (subject.includes('STREAM.INFO'))
      return { config: { name: 'main' }, state: { subjects: { 'set.0': 1 } } };
    if (subject.includes('CONSUMER.CREATE')) {
      const { config } = JSON.parse(payload);
      return { stream_name: 'main', name: config.name, config };
    }
    if (subject.includes('MSG.NEXT'))
      for (const [i, data] of [...stream, '3'].entries())
        deliver(data, `$JS.ACK.main.c.1.${i + 1}.${i + 1}.0.0`);
    return undefined;
  });
  expect(await client.invoke(READ)).toEqual({ type: 'ok', value: [1, 2] });
});

it.each([
  [1, { type: 'ok', value: [] }],
  [3, { type: 'fail', error: 'unavailable' }],
])('a read of a missing stream on %i node(s) completes with %j', async (nodeCount, completion) => {
  const notFound = { error: { code: 404, err_code: 10_059, description: 'stream not found' } };
  const client = await clientOf((subject) => (subject === 'set.0' ? NO_RESPONDERS : notFound), nodeCount);
  expect(await client.invoke(READ)).toEqual(completion);
});
