/** A failure that is proven by waiting is shrunk with short waits, and stored with the full ones. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { sample } from '../tiers.ts';
import { withoutBaseline } from './without-baseline.ts';

const TARGET = `run: node {dir}/server.mjs
ports: [8080]
clients: { effects: { http: { submit: 'POST /{value}', effects: GET / } } }
`;

/** A restart loses the jobs. With `staysDown`, the server also rejects every later request. */
const server = (staysDown) => `import fs from 'node:fs';
import http from 'node:http';
const isDown = ${staysDown} && fs.existsSync('started');
fs.writeFileSync('started', '');
const jobs = new Set();
http.createServer(({ method, url }, response) => {
  if (method === 'POST') jobs.add(Number(url.slice(1)));
  response.writeHead(isDown ? 503 : 200).end(JSON.stringify([...jobs]));
}).listen(8080);`;

const CASES = [
  ['lost-effect', false, 1],
  ['unavailable', true, 60],
];

it.each(sample(CASES, 1))('%s', async (type, staysDown, recoveryS) => {
  withoutBaseline();
  const user = new InProcessUser({
    'target.yaml': TARGET,
    'server.mjs': server(staysDown),
    'kill.yaml': '- { at: 1, fault: kill, for: 0.1 }',
  });
  const load = `-t 2 -r 4 -c 1 --nodes 1 --recovery ${recoveryS} --recovery-rate 1 --seed 1`;
  const failed = await user.run(`test target.yaml --on sim --schedule kill.yaml ${load} --no-report`);
  expect(failed.exitCode, failed.stdout + failed.stderr).toBe(1);
  const run = `runs/${user.runs()[0]}`;
  const shrunk = await user.runJson(`shrink latest --anomaly ${type} --no-report`);
  expect(shrunk).toMatchObject({ valid: false, isMinimal: true, size: { faults: 1 } });
  expect(shrunk.size.operations).toBeLessThanOrEqual(3);
  const { scenario } = JSON.parse(user.read(run, 'shrunk.json'));
  expect([scenario.recoveryS, scenario.effectsWaitS]).toEqual([recoveryS, undefined]);
  const [, ...lines] = user.read(run, 'trials.jsonl').trim().split('\n');
  const failing = lines.map((line) => JSON.parse(line).trial).filter(({ fails }) => fails);
  expect(failing[0].durationNs).toBeLessThan(20e9);
  expect(failing.at(-1).durationNs).toBeGreaterThan(30e9);
});
