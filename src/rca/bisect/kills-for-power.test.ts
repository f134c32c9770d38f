import { expect, it } from 'vitest';
import kill from '../../../nemeses/kill.ts';
import power from '../../../nemeses/power.ts';
import { withKillsForPower } from './kills-for-power.ts';

const runOf = (nemeses, [{ begin, end }]) => ({
  scenario: { nemeses },
  plan: {
    ops: [
      { thread: 0, timeNs: 1, f: 'cut-power' },
      ...['fill-disk', begin, end].map((f) => ({ thread: -1, timeNs: 2, f, value: { nodes: ['n1'] } })),
    ],
  },
});

it.each([[['disk-full', 'power']], [['disk-full', 'kill', 'power']]])(
  'only the power failures of a run with %j become kills',
  (nemeses) => {
    expect(withKillsForPower(runOf(nemeses, power.faults))).toEqual(
      runOf(['disk-full', 'kill'], kill.faults),
    );
  },
);

it('a run without the nemesis "power" stays as it is', () => {
  const run = runOf(['own'], power.faults);
  expect(withKillsForPower(run)).toBe(run);
});
