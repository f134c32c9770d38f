import { expect, it } from 'vitest';
import { exitResults } from '../../run/cluster-results.ts';
import { LateExits } from './late-exits.ts';

// A number is a wait in seconds.
it.each([
  ['Fill Refusal 30 Free 9', 'proven'],
  ['Fill Free 1 Refusal', 'proven'],
  ['Fill Refusal Free 11', undefined],
  ['Fill Refusal Free End', undefined],
  ['Fill Refusal End Free', 'possible'],
  ['Refusal Free', undefined],
  ['Fill Refusal Free Fill', undefined],
  ['Fill Refusal Free 4 Fill Free 4', 'proven'],
  ['Fill Refusal Free 8 Fill Free 4', 'possible'],
  ['Fill Refusal Free 4 Pause 30 Resume 4', 'proven'],
  ['Fill Refusal Pause 30 Free 30 Resume 11', undefined],
])('after %s, the full disk as the cause of an exit is %s', (steps, cause) => {
  let nowNs = 0;
  const late = new LateExits(() => nowNs);
  for (const step of steps.split(' '))
    if (Number(step) > 0) nowNs += step * 1e9;
    else late[`on${step}`]('n1', true);
  expect([late.causeOf('n1'), late.causeOf('n2')]).toEqual([cause, undefined]);
});

it.each([
  [['proven'], true],
  [['proven', 'possible'], 'unknown'],
  [['possible', undefined], false],
])('exits with the causes %j have the verdict %s', (causes, valid) => {
  const exits = causes.map((afterFullDisk) => ({ node: 'n1', timeNs: 1, reason: 'SIGABRT', afterFullDisk }));
  expect(exitResults(exits)).toMatchObject([{ valid }]);
});
