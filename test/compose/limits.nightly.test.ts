/** The nemeses `cpu` and `memory` on Compose, on services with and without limits of their own. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { gates } from '../deployments/gates.ts';
import { CAN_RUN, evidenceOf, IDLE, leftovers, RUN_MS_MAX, start, title } from './compose-user.ts';

const BUSY = {
  ...IDLE,
  command: ['node', '-e', readFileSync(new URL('../fixtures/resource-user.mjs', import.meta.url), 'utf8')],
  // Without a health check the run would test nothing.
  healthcheck: { test: ['CMD', 'true'], interval: '1s', retries: 100 },
};
const OWN = { cpus: 0.9, mem_limit: '300m', restart: 'always' };
const TEST = 'test compose.yaml --schedule faults.yaml --recovery 1 --no-report';

describe.runIf(CAN_RUN)(title('limits'), { timeout: RUN_MS_MAX }, () => {
  it('are proven by the cgroup, and an OOM kill is no crash', async () => {
    const user = new User({
      'compose.yaml': JSON.stringify({ services: { plain: BUSY, limited: { ...BUSY, ...OWN } } }),
      'faults.yaml': `
        - { at: 0.1, fault: cpu, on: [plain], for: 0.2, cpus: 0.02 }
        - { at: 0.2, fault: cpu, on: [limited], for: 0.2, cpus: 0.02 }
        - { at: 0.5, fault: memory, on: [plain, limited], for: 0.1, limit: 8MiB }`,
      ...gates(
        { before: 'unthrottle-cpu', log: 'plain', match: /computed/, times: 5, isNew: true },
        { before: 'unthrottle-cpu', log: 'limited', match: /computed/, times: 5, isNew: true },
        { before: 'unlimit-memory', log: 'plain', match: /"exited"/ },
        { before: 'unlimit-memory', log: 'limited', match: /"restarted-by-policy"/ },
      ),
    });
    const { exitCode, stdout, stderr } = await start(user, `${TEST} -t 2`);
    expect(exitCode, stdout + stderr).toBe(0);
    const [plain, limited] = evidenceOf(user, 'unthrottle-cpu');
    expect(Math.min(plain.throttledPeriods, limited.throttledPeriods)).toBeGreaterThan(0);
    const [memory] = evidenceOf(user, 'unlimit-memory');
    expect(memory.oomKills).toBeGreaterThanOrEqual(2);
    expect(memory.endedThemselves.plain).toContain('exit code 137');
    expect(await leftovers(user)).toEqual([]);
  });
});
