import { expect, it } from 'vitest';
import { ManualClock } from '../../../test/inline-workers.ts';
import { TimeBudget } from '../time-budget.ts';
import { SeedTimer } from './seed-timer.ts';

const SEED = { timeLimitS: 12, nemesisIntervalS: 1, recoveryS: 10 };

/** Runs seeds with a constant overhead. Returns their time limits, and when the last one ended. */
function soak({ overheadS, budgetS = 120 }) {
  let nowS = 0;
  const context = { clock: { nowMs: () => 1000 * nowS }, signal: new AbortController().signal };
  const timer = new SeedTimer(new TimeBudget(1000 * budgetS, context));
  const limitsS = [];
  while (timer.hasRoom) {
    const timeLimitS = timer.timeLimitS(SEED);
    limitsS.push(timeLimitS);
    nowS += timeLimitS + overheadS;
    timer.add({ ...SEED, timeLimitS }, 1000 * (timeLimitS + overheadS));
  }
  return [limitsS, nowS];
}

it.each([
  ['starts no seed that cannot fit', { overheadS: 29 }, [12, 12], 82],
  ['shortens the last seed', { overheadS: 28, budgetS: 118 }, [12, 12, 10], 118],
  ['always starts the first seed', { overheadS: 20, budgetS: 5 }, [12], 32],
])('%s', (_, system, limitsS, endS) => {
  expect(soak(system)).toEqual([limitsS, endS]);
});

it('does not expect later seeds to build the images of the first', () => {
  let nowMs = 0;
  const context = { clock: { nowMs: () => nowMs }, signal: new AbortController().signal };
  const timer = new SeedTimer(new TimeBudget(120_000, context));
  nowMs = 77_000;
  timer.add(SEED, 77_000, 55_000);
  expect(timer.hasRoom).toBe(true);
  // The first seed cannot show how much of its start recurs, so a second slow start is not suspicious.
  expect(timer.isOverdue(SEED, 77_000)).toBe(false);
  timer.add(SEED, 77_000, 55_000);
  expect(timer.hasRoom).toBe(false);
});

it('starts no seed beside the first one shortly before the end of the budget', () => {
  let nowMs = 0;
  const context = { clock: { nowMs: () => nowMs }, signal: new AbortController().signal };
  const timer = new SeedTimer(new TimeBudget(60_000, context));
  expect(timer.hasRoomBeside).toBe(true);
  nowMs = 45_000;
  expect([timer.hasRoom, timer.hasRoomBeside]).toEqual([true, false]);
});

it('reserves the declared ending, and more if endings have turned out longer', () => {
  const context = { clock: { nowMs: () => 0 }, signal: new AbortController().signal };
  const timer = new SeedTimer(new TimeBudget(30_000, context));
  expect([timer.hasRoomFor(6, 20), timer.hasRoomFor(6, 21)]).toEqual([true, false]);
  timer.addEnding(24, 2);
  expect([timer.hasRoomFor(6, 2), timer.hasRoomFor(7, 2)]).toEqual([true, false]);
  timer.addEnding(3, 2);
  expect(timer.hasRoomFor(6, 20)).toBe(true);
});

it('stops a seed with the budget if it starts beside the first one, too late for its ending', () => {
  const clock = new ManualClock();
  const timer = new SeedTimer(new TimeBudget(30_000, { clock, signal: new AbortController().signal }));
  expect([timer.start(SEED, 20), timer.start(SEED, 2), timer.start(SEED, 20)]).toEqual([false, false, true]);
  const cutOff = timer.cutOff(SEED, true);
  clock.advance(26_000);
  expect([cutOff.aborted, timer.cutOff(SEED, false)]).toEqual([true, undefined]);
});

it('treats a lead as late if it is too long for the rest of the budget', () => {
  const timer = new SeedTimer(
    new TimeBudget(25_000, { clock: new ManualClock(), signal: new AbortController().signal }),
  );
  timer.add(SEED, 20_000);
  expect([timer.start(SEED, 2, true), timer.start({ ...SEED, timeLimitS: 20 }, 2, true)]).toEqual([
    false,
    true,
  ]);
});
