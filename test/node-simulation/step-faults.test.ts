/** Step faults and the brief pace, as a user runs them. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { run } from './connections.ts';

const SERVICE = fileURLToPath(new URL('../fixtures/retrying-service/target.mjs', import.meta.url));
const LOAD = '--on sim -t 1 --rate 60 --concurrency 8 --recovery 1 --recovery-rate 10 --nemesis-interval 0.2';
const STEPS = `${SERVICE} ${LOAD} --nemesis step`;

const hitsOf = ({ faults }) => faults.filter(({ effectCount }) => effectCount > 0);

it.each([
  ['reply', false],
  ['request', true],
])('a retried add counts twice only if its reply was lost: a reset at the %s', async (at, isValid) => {
  const aim = `--nemesis-targets reset-step --nemesis-option step=POST,at=${at}`;
  const { result } = await run(`${STEPS} ${aim} --set retries=true`);
  expect(result.valid, result.reasons.join()).toBe(isValid);
  const steps = hitsOf(result).map(({ evidence }) => evidence.firstHit.step);
  expect(new Set(steps)).toEqual(new Set(['POST /counters/*/*']));
});

it('a correct service is valid under every kind of step fault, and its run replays', async () => {
  const { user, result } = await run(STEPS);
  expect(result.reasons).toEqual([]);
  const kinds = new Set(hitsOf(result).map(({ f }) => f));
  expect([...kinds].sort()).toEqual(['hold-step', 'kill-step', 'pause-step', 'reset-step']);
  // Only the fronts send requests, or get them from clients, so the store's memory survives.
  expect(hitsOf(result).filter(({ nodes }) => nodes.includes('store-1'))).toEqual([]);
  const replay = await user.run(`replay latest --module ${SERVICE}`);
  expect(replay.exitCode, replay.stderr).toBe(0);
});

it('a hold delays one message, while the other connections keep serving', async () => {
  const files = {
    'hold.yaml': '- { at: 0.2, for: 0.7, fault: hold-step, step: POST, duration: 500ms, times: 1 }',
  };
  const { result, ops } = await run(`${SERVICE} ${LOAD} --schedule hold.yaml`, files);
  const completionOf = (op, i) => ops.slice(i + 1).find(({ process }) => process === op.process);
  const slow = ops.flatMap((op, i) =>
    op.type === 'invoke' && op.process !== 'nemesis' && completionOf(op, i).time - op.time >= 500e6 ? op : [],
  );
  expect(result.valid, result.reasons.join()).toBe(true);
  expect(slow.map(({ f }) => f)).toEqual(['add']);
});

it('a step that never occurs proves nothing', async () => {
  const { result } = await run(`${STEPS} --nemesis-option step=COMMIT`);
  expect(result.reasons.join()).toMatch(/none is proven to have taken effect \(no request matched/);
});

it('shrinks to one step fault, which the conclusion names', async () => {
  const { user } = await run(`${STEPS} --nemesis-targets reset-step --set retries=true`);
  const shrunk = await user.runJson(`shrink latest --module ${SERVICE}`);
  const { plan } = JSON.parse(readFileSync(shrunk.file, 'utf8'));
  expect(plan.ops.filter(({ f }) => f === 'reset-step').map(({ value }) => value)).toMatchObject([
    { step: 'POST /counters/*/*', at: 'reply', times: 1 },
  ]);
  expect(user.read('runs/latest/report.html')).toMatch(
    /reply to front-\d&#x27;s .*POST .* was lost in a connection reset/,
  );
});

it('the brief pace keeps a service without replicas up for two thirds of the run', async () => {
  const faults = '--nemesis pause --nemesis-targets store --nemesis-interval 1 --pace brief';
  const { result } = await run(`${SERVICE} ${LOAD} -t 8 --rate 30 ${faults}`);
  const pausesMs = result.faults.map(({ atMs, untilMs }) => untilMs - atMs);
  expect(pausesMs.length).toBeGreaterThan(2);
  // The uptime that pays for the last pause lies after the time limit.
  expect(pausesMs.slice(0, -1).reduce((sum, each) => sum + each)).toBeLessThan(8000 / 3);
});

it('a default soak learns the links of a service, and finds its mistake with step faults', async () => {
  const { stdout, exitCode } = await new InProcessUser().run(
    `soak ${SERVICE} --on sim --set retries=true --jobs 1 --no-report`,
  );
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(
    /\nlinks +store-1 ↔ front-1, store-1 ↔ front-2; every node with clients uses store-1\n/,
  );
  expect(stdout).toMatch(/\nreproduce .* --nemesis step /);
});
