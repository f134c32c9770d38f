/** The final read of a described `effects` client waits for a slow worker, but not for lost work. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { sample } from '../tiers.ts';

const SERVER = `import { createServer } from 'node:http';
const [host, lostId] = process.argv.slice(2);
const [accepted, queue, done] = [new Set(), [], []];
setInterval(() => queue.length > 0 && done.push(queue.shift()), 2500);
createServer(({ method, url }, response) => {
  const id = url.slice(1);
  if (method === 'POST' && !accepted.has(id) && id !== lostId) queue.push(Number(id));
  accepted.add(id);
  response.end(JSON.stringify(done));
}).listen(8080, host);`;

it.each(
  sample(
    [
      ['none', 0, /each took effect once/],
      ['7', 1, /: 1 lost-effect/],
    ],
    1,
    1,
  ),
)('a worker that needs longer than wait, and loses %s', async (lostId, exitCode, summary) => {
  const user = new InProcessUser({
    'server.mjs': SERVER,
    'target.yaml': `run: node {dir}/server.mjs {host} ${lostId}
ports: [8080]
clients:
  effects: { wait: 5s, http: { submit: 'POST /{value}', effects: GET / } }`,
  });
  const result = await user.run('test target.yaml --on sim -t 1 --rate 20 --seed 1 --no-report');
  expect([result.exitCode, result.stdout + result.stderr]).toEqual([
    exitCode,
    expect.stringMatching(summary),
  ]);
});

it('a witness names the node that the final read polled, and says for how long', async () => {
  const user = new InProcessUser({
    'server.mjs': SERVER,
    'store.mjs': `import { createServer } from 'node:net';
createServer((socket) => socket.on('error', () => {}).on('data', (data) => {
  for (const command of String(data).split('*').slice(1))
    socket.write(/smembers/i.test(command) ? '*0\\r\\n' : '+OK\\r\\n');
})).listen(6379, process.argv[2]);`,
    'target.yaml': `roles:
  api: { run: 'node {dir}/server.mjs {host}', ports: [8080] }
  store: { run: 'node {dir}/store.mjs {host}', ports: [6379] }
clientRole: api
clients:
  effects:
    check: false
    atLeastOnce: true
    wait: 20s
    http: { submit: 'POST /{value}' }
    redis: { role: store, effects: SMEMBERS done }`,
  });
  const { stdout, stderr } = await user.run('test target.yaml --on sim -t 1 --rate 20 --seed 1 --no-report');
  expect(stdout, stderr).toContain('✗ at-least-once: ');
  expect(stdout).toMatch(/node api-1: process \d+'s submit .*\n +node store-1: process \d+'s effects/);
  const [, fromS, untilS] = /ran from (\S+) s to (\S+) s and found none/.exec(stdout);
  expect(untilS - fromS).toBeGreaterThan(19);
});
