import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { resolveScenario } from '../../run/resolve.ts';
import { readSchedule } from './schedule-file.ts';

const catalog = new Catalog();

async function scheduleWith(fields: string) {
  const schedule = await readSchedule(`[{at: 0.1, for: 0.1, fault: pause, ${fields}}]`);
  return (await resolveScenario({ target: 'raft', timeLimitS: 5, schedule }, catalog)).schedule!;
}

it('expands a line that repeats', async () => {
  const { faults } = await scheduleWith('repeat: 3, every: 200ms');
  expect(faults.map(({ atS }) => atS)).toEqual([0.1, 0.3, 0.5]);
  expect(faults[2].settings).toEqual({});
});

it.each([
  ['repeat: 3', /needs both "repeat" and "every"/],
  ['every: 2s', /needs both "repeat" and "every"/],
  ['repeat: 1e9, every: 1', /"repeat" must be an integer from 1 to 1000/],
  ['repeat: 2, every: soon', /"every" must be/],
  ['repeat: 2, every: 50ms', /"every" must be at least "for"/],
  ['repeat: 20, every: 1', /at 0.1 s: .* give --time-limit 20 or more/],
])('rejects %s', async (fields, message) => {
  await expect(scheduleWith(fields)).rejects.toThrow(message);
});
