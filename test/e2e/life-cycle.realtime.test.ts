/** The life cycle of servers as real processes: run by the control process, and by agents. */
import { describe, expect, it } from 'vitest';
import { exitTests, fault, runLifeCycle, supervisorTests } from '../deployments/life-cycle.ts';
import { scaled } from '../tiers.ts';

// In CI, the tests of disks below show how an agent reports exits.
describe.each(scaled(['local'], ['local', 'netns']))('on %s', (on) => {
  exitTests(on);
  if (on === 'netns') supervisorTests(on);
});

it.each([['disk-logged', 'proven', true], ...scaled([], [['disk-silent', 'possible', 'unknown']])])(
  'a real node that exits after its full disk was freed is restarted: %s',
  async (mode, afterFullDisk, valid) => {
    const faults = [fault('disk-full', ['front'], 0.3, 1.5)];
    const { exits, problems, results } = await runLifeCycle({ on: 'netns', mode, faults, recoveryS: 3 });
    expect(exits).toMatchObject([{ node: 'front-1', afterFullDisk }]);
    expect(results.find(({ checker }) => checker === 'node-exits').valid).toBe(valid);
    expect(problems).toEqual([]);
  },
);

it('a real power failure leaves the unsynced file of the first start', async () => {
  // In this mode the front end throws if it finds that file.
  const faults = [fault('power', ['front'], 0.3, 0.1)];
  const { exits } = await runLifeCycle({ on: 'netns', mode: 'no-restart', faults, timeLimitS: 1 });
  expect(exits.map(({ reason }) => reason)).toEqual([expect.stringMatching(/^uncaught SyntaxError/)]);
});
