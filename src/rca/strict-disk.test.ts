import { expect, it } from 'vitest';
import { strictDiskText } from '../text/shrink.ts';
import { strictDiskNeed } from './strict-disk.ts';

const [FAILS, PASSES, NOT_RUN] = [
  { fails: true, traceHash: 'a' },
  { fails: false, traceHash: 'b' },
  { fails: false, traceHash: '' },
];

/** Every run fails on `posix`. `onExt4` gets the number of trials on ext4 before this one. */
function needWith(onExt4, budget = Infinity) {
  let [count, left] = [0, budget];
  const observe = async (runs) =>
    runs.filter(() => left-- > 0).map(({ scenario }) => (scenario.whatIf?.ext4 ? onExt4(count++) : FAILS));
  const tryAll = async (runs) => (await observe(runs)).map(({ fails }) => fails);
  return strictDiskNeed({ scenario: {} }, { observe, tryAll });
}

it('reports the reruns if nothing fails on ext4', async () => {
  expect(await needWith(() => PASSES)).toEqual({ failing: 20, runs: 20 });
});

it.each([
  ['the run fails on ext4', (i) => (i === 0 ? FAILS : PASSES)],
  ['it passes there by chance', (i) => (i === 20 ? FAILS : PASSES)],
  ['a rerun cannot be made', (i) => (i === 3 ? NOT_RUN : PASSES)],
  ['the budget ends among the reruns on ext4', () => PASSES, 10],
  ['the budget ends among those on posix', () => PASSES, 30],
])('claims nothing if %s', async (_, onExt4, budget = undefined) => {
  expect(await needWith(onExt4, budget)).toBe(undefined);
});

it('hedges if few reruns fail on either disk', () => {
  expect(strictDiskText({ failing: 4, runs: 20 })).toMatch(/^may need /);
  expect(strictDiskText({ failing: 5, runs: 20 })).toMatch(/^needs /);
});
