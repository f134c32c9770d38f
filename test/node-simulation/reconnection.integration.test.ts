/** The faults of reconnection, as a user runs them. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { sample } from '../tiers.ts';
import { run } from './connections.ts';

const SERVICE = fileURLToPath(new URL('../fixtures/reconnecting-service/target.mjs', import.meta.url));
const LOAD = `${SERVICE} --on sim -t 1 --rate 40 --concurrency 2 --recovery 1 --recovery-rate 10`;
const CASES = [
  ['step --nemesis-option phase=recovery,skip=0', 'trusts-connect', 2, /AUTH.* after a reconnection/],
  ['step --nemesis-option phase=handshake', 'trusts-connect', 2, /front-1&#x27;s &quot;AUTH/],
  ['step --nemesis-targets cut-step', 'keeps-input', 1, /bytes? past the start of the reply to front-1/],
  ['proxy --nemesis-targets store', 'trusts-connect', 1, /proxy outage cut off connections from front-1 to/],
];

const scheduled = (...lines) =>
  run(`${LOAD} --schedule faults.yaml`, { 'faults.yaml': lines.map((line) => `- { ${line} }\n`).join('') });

it.each(CASES)('a correct service is valid under --nemesis %s', async (faults) => {
  const { result } = await run(`${LOAD} --nemesis-interval 0.2 --nemesis ${faults}`);
  expect(result.valid, result.reasons.join()).toBe(true);
});

it.each(sample(CASES, 1))('--nemesis %s finds %s, and shrinks', async (faults, mistake, count, words) => {
  const { user, result } = await run(
    `${LOAD} --nemesis-interval 0.2 --nemesis ${faults} --set mistake=${mistake}`,
  );
  expect(result.valid).toBe(false);
  const shrunk = await user.runJson(`shrink latest --module ${SERVICE}`);
  const { plan } = JSON.parse(readFileSync(shrunk.file, 'utf8'));
  expect(plan.ops.filter(({ f, thread }) => thread === -1 && !f.startsWith('stop-'))).toHaveLength(count);
  expect(user.read('runs/latest/report.html')).toMatch(words);
});

it('a scheduled reset is immediate, and the second fault waits for the reconnection', async () => {
  const { result, ops } = await scheduled(
    'at: 0.1, for: 0.8, fault: close-step, on: front, phase: recovery, message: reply, times: 1',
    'at: 0.5, for: 0.1, fault: reset, on: store',
  );
  const [second, first] = result.faults;
  expect(ops.find(({ f }) => f === 'close-step').value.at).toBe('reply');
  expect(first).toMatchObject({ f: 'reset-now', effectCount: 1 });
  expect(second.evidence.firstHit.step).toBe('AUTH');
  expect(second.evidence.firstHit.atMs).toBeGreaterThan(first.atMs);
});

it('a service that connects before it listens may fail in its handshake', async () => {
  const { result } = await scheduled(
    'at: 0.1, for: 0.8, fault: cut-step, on: front, step: AUTH, times: 1',
    'at: 0.2, for: 0.1, fault: kill, on: front',
  );
  expect(result.valid, result.reasons.join()).toBe(true);
});

it('a restart waits for a dependency whose proxy is out', async () => {
  const { result } = await scheduled(
    'at: 0.1, for: 0.5, fault: proxy, on: store',
    'at: 0.2, for: 0.1, fault: kill, on: front',
  );
  expect(result.valid, result.reasons.join()).toBe(true);
  expect(result.faults[1].evidence.heldForDependencies).toEqual(['front-1']);
});

it('a run is unknown if it has forced reconnections but met no handshake', async () => {
  const load = LOAD.replace('reconnecting-service', 'retrying-service');
  const { result } = await run(
    `${load} --nemesis-interval 0.2 --nemesis step --nemesis-option phase=handshake`,
  );
  expect(result.valid).toBe('unknown');
  expect(result.reasons.join()).toMatch(/only with the faults that prepare .*no handshake matched/);
});

it('a make-up fault with a phase also forces the reconnection', async () => {
  const { result } = await run(
    `${LOAD} -t 2 --nemesis-interval 1000 --nemesis step --nemesis-option phase=handshake`,
  );
  expect(result.valid, result.reasons.join()).toBe(true);
  expect(result.faults.find(({ isPreparatory }) => isPreparatory).atMs).toBeGreaterThan(2000);
});
