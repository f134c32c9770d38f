/** `faultline doctor`, with a container engine that is not there. */
import { readdirSync } from 'node:fs';
import { afterAll, expect, it, vi } from 'vitest';
import { diagnoseDeployment } from '../../src/cli/diagnosis.ts';
import { remoteEngineHost } from '../../src/deployments/docker/context.ts';
import { CAN_TRACE } from '../tracer.ts';
import { InProcessUser } from './in-process.ts';

const user = new InProcessUser();
vi.stubEnv('DOCKER_HOST', `unix://${user.dir}/no-engine.sock`);
afterAll(() => vi.unstubAllEnvs());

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

it('does not contact an engine on another host', async () => {
  const hostOf = (DOCKER_HOST) => remoteEngineHost({ DOCKER_HOST, DOCKER_CONFIG: user.dir });
  for (const local of ['', 'unix:///a.sock', 'tcp://127.0.0.1:1', 'localhost:1'])
    expect(hostOf(local)).toBe(undefined);
  for (const remote of ['tcp://far.invalid:1', 'ssh://me@far.invalid', 'far.invalid:1'])
    expect(hostOf(remote)).toBe('far.invalid');
  const available = vi.fn();
  expect(await diagnoseDeployment({ remoteHost: () => 'far.invalid', available })).toMatchObject({
    available: null,
    reason: expect.stringContaining('far.invalid'),
  });
  expect(available).not.toHaveBeenCalled();
});
