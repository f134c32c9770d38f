/** Shrinking cuts the wait before the final read of a lost write, unless the run also has stale reads. */
import { readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const user = new InProcessUser({
  'target.yaml': `count: 1
settings: { lag: '0' }
run: node {dir}/server.mjs {settings.lag}
ports: [8080]
clients: { set: { check: false, repeats: false, http: { add: 'POST /{key}/{value}', read: 'GET /{key}' } } }
`,
  // The set is only in memory. During its first second, the server hides its elements if it lags.
  'server.mjs': `import { createServer } from 'node:http';
const elements = new Set();
createServer(({ method, url }, response) => {
  if (method === 'POST') elements.add(Number(url.split('/')[2]));
  const isHidden = process.argv[2] === '1' && process.uptime() < 1;
  response.end(JSON.stringify(isHidden ? [] : [...elements]));
}).listen(8080);
`,
  'kill.yaml': '- { at: 2, fault: kill, for: 0.1 }',
});

it.each([
  [0, false],
  [1, true],
])('with a lag of %d s, the shrunk run keeps the recovery period: %s', async (lag, isKept) => {
  const options = `--set lag=${lag} --schedule kill.yaml -t 3 -r 20 -c 1 --recovery 20 --recovery-rate 1`;
  expect((await user.run(`test target.yaml --on sim ${options} --seed 1 --no-report`)).exitCode).toBe(1);
  const run = realpathSync(path.join(user.dir, 'runs/latest'));
  // A search that first cut the wait would have to start again.
  expect((await user.run('shrink latest')).stderr).not.toContain('starts again');
  const { failure, plan } = JSON.parse(readFileSync(path.join(run, 'shrunk.json'), 'utf8'));
  expect(failure).toEqual({ checker: 'set', type: 'lost' });
  expect(plan.ops.at(-1).timeNs > 20e9).toBe(isKept);
});
