import { expect, it } from 'vitest';
import { RealStepFaults } from './real-step-faults.ts';

it('a hit has the time of its match, and the time by which its node was killed', async () => {
  let nowMs = 300;
  const host = { agent: { call: async () => null } };
  const kill = async () => {
    nowMs = 1100;
    return { count: 1 };
  };
  const faults = new RealStepFaults({
    hosts: { all: [host], inject: (action) => action() },
    cluster: {
      time: { nowNs: () => nowMs * 1e6 },
      view: { nodes: [] },
      faults: { process: { kill, start() {} } },
    },
    seenSteps: () => [],
    onFailure: expect.unreachable,
  });
  await faults.arm({ action: 'kill', nodes: ['api'], step: 'GET', at: 'reply' });
  faults.onMatch(host, { faultId: 0, matchId: 0, hit: { node: 'api', step: 'GET' } });
  await new Promise(setImmediate);
  const { evidence } = await faults.heal();
  expect(evidence.byFault[0].evidence.firstHit).toMatchObject({ atMs: 300, confirmedMs: 1100 });
});
