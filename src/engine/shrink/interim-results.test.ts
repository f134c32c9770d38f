import { expect, it } from 'vitest';
import { InterimResults } from './interim-results.ts';

const state = (operations, replays, elapsedS) => ({ operations, replays, elapsedMs: 1000 * elapsedS });
const started = (areReplaysSlow = false) => new InterimResults(state(1000, 1, 2), areReplaysSlow);

it('reports a large run that stops getting smaller, once', () => {
  const interim = started();
  expect(interim.isDueAfterStep(state(990, 5, 20))).toBe(false);
  expect(interim.isDueAfterStep(state(980, 11, 30))).toBe(true);
  interim.markReported(state(980, 11, 30));
  expect(interim.isDueAfterStep(state(970, 100, 90))).toBe(false);
});

it('does not interrupt a search that is fast, makes progress, or has a small run', () => {
  const interim = started();
  const steps = [state(990, 200, 4), state(400, 220, 20), state(20, 240, 30), state(20, 500, 90)];
  expect(steps.map((step) => interim.isDueAfterStep(step))).toEqual([false, false, false, false]);
});

it('reports the reduced run of a slow search, unless it is about as large as the reported run', () => {
  expect(started().isDueWhenReduced(state(4, 50, 10))).toBe(false);
  expect(started().isDueWhenReduced(state(4, 50, 30))).toBe(true);
  const interim = started(true);
  interim.markReported(state(980, 11, 8));
  expect(interim.isDueWhenReduced(state(800, 50, 10))).toBe(false);
  expect(interim.isDueWhenReduced(state(4, 50, 10))).toBe(true);
});
