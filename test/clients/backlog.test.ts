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
