import { expect, it } from 'vitest';
import { pretendInstalled } from '../../../test/setup/pretended-host.ts';
import { resolveScenario } from '../resolve.ts';

pretendInstalled('redis-server');

it.each([
  [{}, 25],
  [{ recoveryRate: 80 }, 80],
  [{ rate: 20 }, undefined],
  [{ recoveryS: 1 }, undefined],
  [{ nemeses: [] }, undefined],
  [{ on: 'local' }, undefined],
  [{ target: 'raft' }, undefined],
])('the recovery rate of a simulated Redis with %j is %s', async (input, recoveryRate) => {
  const scenario = await resolveScenario({ target: 'redis', on: 'sim', nemeses: ['kill'], ...input });
  expect(scenario.recoveryRate).toBe(recoveryRate);
});
