import { expect, it } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';

async function deployedWorkers(rebalanceMs: number) {
  const faults = [{ fault: 'kill', on: ['n5'], atS: 2, forS: 5, settings: {}, line: 1 }];
  const scenario = await resolveScenario({
    ...{ target: 'stream', workload: 'counter', schedule: { file: 'faults.yaml', faults } },
    settings: { keyGroups: 8, checkpointMs: 200, upgradeAfter: 0, rebalanceMs },
    ...{ rate: 5, timeLimitS: 7, recoveryS: 5, seed: 1 },
  });
  const counts: number[] = [];
  const log = ({ text }) => text.startsWith('deploys ') && counts.push(JSON.parse(text.slice(8)).workers);
  const { valid } = await run({ scenario, recorder: { dir: '', op() {}, log } });
  expect(valid).toBe(true);
  return counts.slice(-2);
}

it('spreads a job over a node that returns, although checkpoints are more frequent than the delay', async () => {
  expect(await deployedWorkers(2000)).toEqual([4, 5]);
  expect(await deployedWorkers(0)).toEqual([5, 4]);
});
