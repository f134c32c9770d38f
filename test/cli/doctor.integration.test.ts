/** `faultline doctor` tries the real runtimes, with a container engine that is not there. */
import { readdirSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { CAN_TRACE } from '../tracer.ts';
import { InProcessUser } from './in-process.ts';

const user = new InProcessUser();
vi.stubEnv('DOCKER_HOST', `unix://${user.dir}/no-engine.sock`);

it('says what works and how to enable the rest, and exits with 0 because the simulator works', async () => {
  const { deployments, runtimes, exitCode } = await user.runJson('doctor');
  const named = Object.fromEntries([...deployments, ...runtimes].map((each) => [each.name, each]));
  expect(named).toMatchObject({
    sim: { available: true, reason: null },
    node: { available: true, reason: null },
    native: { available: CAN_TRACE },
    docker: { available: false, reason: expect.stringContaining('no-engine.sock') },
    ssh: { available: false, reason: expect.stringContaining('--nodes') },
  });
  expect(exitCode).toBe(0);
  expect((await user.run('doctor')).stdout).toMatch(/^deployments\n.*✗ docker +unavailable: .*✓ node /s);
  expect(readdirSync(user.dir)).toEqual([]);
});
