import { expect, it } from 'vitest';
import { overlapObstacle } from './overlap.ts';

const publishing = (published) => ({ services: { api: { ports: [{ target: 80, published }] } } });
const FIXED_SUBNET = { networks: { back: { ipam: { config: [{ subnet: '10.5.0.0/24' }] } } } };

it.each([
  ['the port 8080', publishing('8080'), 'set', '', true],
  ['a fixed subnet', FIXED_SUBNET, 'set', '', true],
  ['share ./data', {}, 'set', './data', true],
  ['module', publishing(undefined), 'set', '', false],
  ['module', publishing('8080'), 'test-commands', '', false],
])('names "%s" as what runs of %j have in common', async (reason, model, workload, value, isCertain) => {
  const stack = { model, clients: { hasModule: true } };
  const target = { kind: 'compose', clients: { [workload]: {} }, stack };
  const obstacle = await overlapObstacle(target, { settings: { share: { value } } });
  expect(obstacle).toEqual({ reason: expect.stringContaining(reason), isCertain });
});
