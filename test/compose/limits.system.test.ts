/** The nemeses `cpu` and `memory` on Compose: their proof, their lease, and the services' own limits. */
import { readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { connectEngine } from '../../src/deployments/docker/engine.ts';
import { DIRECTORY_LABEL } from '../../src/deployments/docker/labels.ts';
import { User } from '../cli/user.ts';
import {
  CAN_RUN,
  evidenceOf,
  historyText,
  IDLE,
  leftovers,
  RUN_MS_MAX,
  start,
  title,
} from './compose-user.ts';

const BUSY = {
  ...IDLE,
  command: ['node', '-e', readFileSync(new URL('../fixtures/resource-user.mjs', import.meta.url), 'utf8')],
};
const OWN = { cpus: 0.9, mem_limit: '300m', restart: 'always' };
const TEST = 'test compose.yaml --schedule faults.yaml --recovery 1 --no-report';

describe.runIf(CAN_RUN)(title('limits'), { timeout: RUN_MS_MAX }, () => {
  it('are proven by the cgroup, and an OOM kill is no crash', async () => {
    const user = new User({
      'compose.yaml': JSON.stringify({ services: { plain: BUSY, limited: { ...BUSY, ...OWN } } }),
      'faults.yaml': `
        - { at: 0.5, fault: cpu, on: [plain], for: 1.5, cpus: 0.02 }
        - { at: 2, fault: cpu, on: [limited], for: 1.5, cpus: 0.02 }
        - { at: 4, fault: memory, on: [plain, limited], for: 8, limit: 8MiB }`,
    });
    const { exitCode, stdout, stderr } = await start(user, `${TEST} -t 12`);
    expect(exitCode, stdout + stderr).toBe(0);
    const [plain, limited] = evidenceOf(user, 'unthrottle-cpu');
    expect(Math.min(plain.throttledPeriods, limited.throttledPeriods)).toBeGreaterThan(0);
    const [memory] = evidenceOf(user, 'unlimit-memory');
    expect(memory.oomKills).toBeGreaterThanOrEqual(2);
    expect(memory.endedThemselves.plain).toContain('exit code 137');
    expect(await leftovers(user)).toEqual([]);
  });

  it("return to the service's own when the control process stops", async () => {
    const user = new User({
      'compose.yaml': JSON.stringify({ services: { plain: IDLE, limited: { ...IDLE, ...OWN } } }),
      'faults.yaml': `
        - { at: 0.1, fault: cpu, on: [plain, limited], for: 100, cpus: 0.5 }
        - { at: 0.2, fault: memory, on: [plain, limited], for: 100, limit: 200MiB }`,
    });
    const engine = await connectEngine();
    const limits = async () => {
      const all = await engine.listContainers();
      const own = all.filter(({ Labels }) => Labels[DIRECTORY_LABEL]?.startsWith(user.dir));
      const [plain, limited] = await Promise.all(
        ['plain', 'limited'].map(async (name) => {
          const { Id } = own.find(({ Names }) => Names[0].endsWith(`-${name}`));
          return (await engine.getContainer(Id).inspect()).HostConfig;
        }),
      );
      return [plain.CpuQuota, plain.Memory, limited.NanoCpus, limited.Memory];
    };
    const run = start(user, `${TEST} -t 101`);
    try {
      await vi.waitFor(() => expect(historyText(user)).toContain('limitsBytes'), RUN_MS_MAX / 2);
      expect(await limits()).toEqual([50_000, 200 * 2 ** 20, 0.5e9, 200 * 2 ** 20]);
      run.kill('SIGSTOP');
      const own = [-1, (await engine.info()).MemTotal, 0.9e9, 300 * 2 ** 20];
      await vi.waitFor(async () => expect(await limits()).toEqual(own), { timeout: 50_000, interval: 500 });
    } finally {
      run.kill('SIGCONT');
      run.kill('SIGINT');
      await run;
    }
    expect(await leftovers(user)).toEqual([]);
  });
});
