/** `faultline doctor` contacts no other host. */
import { expect, it, vi } from 'vitest';
import { diagnoseDeployment } from '../../src/cli/diagnosis.ts';
import { remoteEngineHost } from '../../src/deployments/docker/context.ts';
import { User } from './user.ts';

const user = new User();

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
