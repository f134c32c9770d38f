/** The cause of a server's failure is known before shrinking, and neither a cutoff nor shrinking hides it. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { TrialPool } from '../../src/engine/shrink/trial-pool.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { withoutBaseline } from './without-baseline.ts';

const TARGET = `run: node {dir}/server.mjs
ports: [8080]
clients: { set: { http: { add: 'POST /{key}/{value}', read: 'GET /{key}' } } }
`;
const user = new InProcessUser({
  'target.yaml': TARGET,
  // A lost element that is added again makes a read stale, and shrinking then keeps the wait.
  'once.yaml': TARGET.replace('{ http', '{ repeats: false, http'),
  'server.mjs': `import fs from 'node:fs';
import http from 'node:http';
http.createServer(({ method, url }, response) => {
  const [, key, value] = url.split('/');
  if (method === 'POST') fs.appendFileSync(key, value + ' ');
  const text = method === 'GET' && fs.existsSync(key) ? fs.readFileSync(key, 'utf8') : '';
  response.end(JSON.stringify([...new Set(text.match(/\\d+ /g))].map(Number)));
}).listen(8080);`,
  'power.yaml': '- { at: 1, fault: power, for: 0.1 }',
});
const CAUSE = /lost power/;

async function storeFailure(): Promise<void> {
  const load = '-t 2 -r 8 -c 1 --nodes 1 --recovery 1 --seed 1';
  const failed = await user.run(`test target.yaml --on sim --schedule power.yaml ${load} --no-report`);
  expect(failed.exitCode, failed.stdout + failed.stderr).toBe(1);
}

it('explain prints and stores the cause although no trial has ended', async () => {
  await storeFailure();
  const { stdout } = await user.runHere('explain latest', { jobMs: 1000, interruptMs: 1500 });
  const [early, rest] = stdout.split('That describes the original simulated run');
  expect(early).toMatch(CAUSE);
  expect(early).toMatch(/The read lacks \d+ elements, all added on n1 from/);
  expect(rest).toContain('recorded calls of the original simulated run');
  expect(rest).toContain('The command stopped while it was');
  expect(rest).toMatch(/^for real .* replay \S+ --on \w+$/m);
  expect(JSON.parse(user.read('runs/latest/explanation.json')).diagnosis.stage).toBe('durable');
});

it('explain says how far it has shrunk the run if it has no time to record the result', async () => {
  await storeFailure();
  const { record } = TrialPool.prototype;
  const spy = vi.spyOn(TrialPool.prototype, 'record').mockImplementation(async function (...args) {
    const made = await record.apply(this, args);
    if (this.runs > 0) vi.spyOn(args[1], 'aborted', 'get').mockReturnValue(true);
    return this.runs > 0 ? null : made;
  });
  onTestFinished(() => spy.mockRestore());
  const { stdout } = await user.runHere('explain latest');
  expect(stdout).toMatch(/Shrunk to 1 fault.*No smaller run has been explained/s);
});

it('explain does not pass a replay with a shorter wait off as the original run', async () => {
  const load = '-t 2 -r 8 -c 1 --nodes 1 --recovery 20 --recovery-rate 1 --seed 1';
  await user.run(`test once.yaml --on sim --schedule power.yaml ${load} --no-report`);
  const { stdout } = await user.runHere('explain latest', { jobMs: 1000, interruptMs: 1500 });
  expect(stdout).toContain('That describes a replay with shorter waits');
  expect(stdout).not.toMatch(/(describes|calls of) the original/);
});

it.each([false, true])(
  "shrink quotes the original's cause only if the result hides it: %s",
  async (isHidden) => {
    await storeFailure();
    withoutBaseline();
    const { record } = TrialPool.prototype;
    const spy = vi.spyOn(TrialPool.prototype, 'record').mockImplementation(async function (...args) {
      const made = await record.apply(this, args);
      return isHidden && this.runs > 0 ? { ...made, actions: [] } : made;
    });
    onTestFinished(() => spy.mockRestore());
    const { stdout } = await user.runHere('shrink latest --no-report');
    const [, quoted] = stdout.split('The following cause was recognized only in the run before shrinking.');
    expect(stdout).toContain('Shrunk to 1 fault');
    expect(quoted).toEqual(isHidden ? expect.stringMatching(CAUSE) : undefined);
  },
);

it('explain withdraws the cause of an exit that needs none of its steps', async () => {
  const crashing = new InProcessUser({
    'target.yaml': `roles:
  store: { run: 'node {dir}/store.mjs', ports: [8080] }
  api: { run: 'node {dir}/api.mjs', ports: [8080], after: [store], environment: { STORE: '{store.host}' } }
clientRole: api
clients: { set: { http: { add: 'POST /{key}/{value}', read: 'GET /{key}' } } }
`,
    'store.mjs': `import http from 'node:http';
http.createServer((_, response) => response.writeHead(503).end()).listen(8080);`,
    'api.mjs': `import http from 'node:http';
const fail = () => { throw new Error('the job failed', { cause: new TypeError('no lease') }); };
const sets = {};
http.createServer(async ({ method, url }, response) => {
  const [, key, value] = url.split('/');
  sets[key] ??= new Set();
  if (value) sets[key].add(Number(value));
  if (value) setTimeout(fail, 500);
  await fetch('http://' + process.env.STORE + ':8080/', { method });
  response.end(JSON.stringify([...sets[key]]));
}).listen(8080);`,
  });
  const failed = await crashing.run(
    'test target.yaml --on sim --nemesis none -t 1 -r 100 --recovery 1 --seed 1 --no-report',
  );
  expect(failed.stdout, failed.stderr).toContain('caused by TypeError: no lease');
  withoutBaseline();
  const { stdout } = await crashing.runHere('explain latest --budget 10s', { jobMs: 100 });
  const [early, final] = stdout.split('The conclusion above is withdrawn');
  expect(early).toContain('A node exited right after an error');
  expect(final, stdout).toContain('caused by TypeError: no lease');
  expect(final).not.toContain('right after an error');
});
