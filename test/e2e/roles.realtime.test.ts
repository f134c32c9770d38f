/** A target whose nodes differ in role: start order, readiness, aimed faults, clocks, UDP, and daemons. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../src/core/verdict/run-result.ts';
import { stateOf } from '../../src/deployments/linux/proc.ts';
import netns from '../../src/deployments/netns.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { User } from '../cli/user.ts';
import { LONG_BOUND } from '../deployments/gates.ts';
import { nightly } from '../tiers.ts';

const TARGET = fileURLToPath(new URL('../fixtures/roles/target.ts', import.meta.url));
const OPTIONS = `--rate 100 --recovery 1 ${LONG_BOUND} --seed 1 --no-report`;
const { reason: noNetns } = await netns.available();

async function tested(words: string, target = TARGET, UserClass: typeof User = InProcessUser) {
  const user = new UserClass({
    'clock.yaml': '- { at: 0.5, for: 1, fault: bump-clock, on: db, offsetMs: 60000 }',
    'never-ready.mjs': `import target from '${TARGET}';
      const db = { ...target.roles.db, ready: () => false, readyTimeoutS: 4 };
      export default { ...target, roles: { ...target.roles, db } };`,
    'stray-error.mjs': `import { EventEmitter } from 'node:events';
      import target from '${TARGET}';
      function register(node) {
        setImmediate(() => new EventEmitter().emit('error', new Error('read ECONNRESET')));
        return target.clients.register(node);
      }
      export default { ...target, clients: { register } };`,
    'true-clock.mjs': `import target from '${TARGET}';
      export default { ...target, readClock: async () => Date.now() };`,
  });
  const { stdout, stderr } = await user.run(`test ${target} ${OPTIONS} ${words}`);
  expect(existsSync(path.join(user.dir, 'runs/latest/result.json')), stdout + stderr).toBe(true);
  return { user, ...(JSON.parse(user.read('runs/latest/result.json')) as RunResult) };
}

function daemonsOf(user: User): number[] {
  const log = path.join(user.dir, 'runs/latest/logs/background-worker-1.log');
  const text = existsSync(log) ? readFileSync(log, 'utf8') : '';
  return [...text.matchAll(/daemon (\d+)/g)].map(([, pid]) => Number(pid));
}

const isRunning = (pid: number) => ![null, 'Z'].includes(stateOf(pid));

describe('a target with roles', () => {
  it('starts them in order, and faults hit only the named role', async () => {
    const faults = '--nemesis kill --nemesis-targets api --nemesis-interval 0.5 -t 3';
    const result = await tested(faults);
    // The database keeps its registers in memory: one kill of it would be invalid.
    expect(result.valid, result.reasons.join('\n')).toBe(true);
    expect(result.scenario.nodeNames).toEqual(['api-1', 'api-2', 'db-1', 'background-worker-1']);
    expect(['api-1', 'api-2']).toEqual(expect.arrayContaining(result.faults.flatMap(({ nodes }) => nodes)));
    expect(daemonsOf(result.user).map(isRunning)).toEqual([false]);
  });

  nightly(() => {
    it('names the readiness check that timed out, with the log of the node', async () => {
      const { valid, reasons } = await tested('', './never-ready.mjs');
      expect(reasons).toEqual([
        'node db-1 did not get ready within 4 s (readyTimeoutS): ready() returned false; last log lines of db-1: warming up' +
          '; if the machine is busy, raise --start-timeout',
      ]);
      expect(valid).toBe('unknown');
    });

    it("is still checked after a client library emits an 'error' without a listener", async () => {
      // In this process, vitest would report the uncaught error.
      const { valid, reasons, results } = await tested('-t 3', './stray-error.mjs', User);
      expect(reasons).toEqual([expect.stringMatching(/^user-code: .*ECONNRESET, at .*stray-error\.mjs:4:/)]);
      expect(results).toContainEqual(expect.objectContaining({ checker: 'linearizable', valid: true }));
      expect(valid).toBe('unknown');
    });
  });

  it('leaves no daemon behind when the control process is killed', async () => {
    const user = new User();
    const running = user.start(`test ${TARGET} ${OPTIONS} -t 100`);
    await expect.poll(() => daemonsOf(user).map(isRunning)).toEqual([true]);
    running.kill('SIGKILL');
    await expect.poll(() => daemonsOf(user).map(isRunning)).toEqual([false]);
  });

  it('proves a clock fault by the time that the server reports', async () => {
    const { valid, reasons, faults } = await tested('--schedule clock.yaml -t 3');
    expect(valid, reasons.join('\n')).toBe(true);
    expect(faults).toMatchObject([{ nodes: ['db-1'] }]);
    expect(JSON.stringify(faults)).toMatch(/"offsetsMs":\{"db-1":(5[7-9]|6[0-2])\d{3}\}/);
  });

  nightly(() => {
    it('is unknown if the server does not see the clock fault', async () => {
      const { valid, reasons } = await tested('--schedule clock.yaml -t 2', './true-clock.mjs');
      expect(reasons.join('\n')).toMatch(/nemesis "clock"/);
      expect(valid).toBe('unknown');
    });

    it.skipIf(noNetns !== undefined)(
      'partitions a node that only sends UDP to an undeclared port' +
        (noNetns ? ` (NOT TESTED, ${noNetns})` : ''),
      async () => {
        const faults = '--nemesis partition --nemesis-targets background-worker,one --nemesis-interval 0.5';
        const result = await tested(`--on netns ${faults} -t 3`);
        expect(result.valid, result.reasons.join('\n')).toBe(true);
        expect(Math.max(...result.faults.map(({ effectCount }) => effectCount))).toBeGreaterThan(0);
        expect(daemonsOf(result.user).map(isRunning)).toEqual([false]);
      },
    );
  });
});
