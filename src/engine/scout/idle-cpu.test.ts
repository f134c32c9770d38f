import { expect, it } from 'vitest';
import { IdleCpu } from './idle-cpu.ts';

it.each([
  ['does not rest if a core was idle beside it', 0.25, 0.75, 0],
  ['rests briefly if it has used all the idle time', 0, 0.3, 100],
  ['rests for its limit if the machine is busy without it', 0, 0, 2000],
])('after a seed, the scout %s', async (_, idleInSeed, idleAtRest, expectedMs) => {
  let times = { idleMs: 0, totalMs: 0 };
  let restedMs = 0;
  const pass = (ms, idleRatio) => {
    times = { idleMs: times.idleMs + 2 * ms * idleRatio, totalMs: times.totalMs + 2 * ms };
  };
  const idleCpu = new IdleCpu(
    () => times,
    async (ms) => {
      restedMs += ms;
      pass(ms, idleAtRest);
    },
  );
  pass(400, idleInSeed);
  await idleCpu.rest();
  expect(restedMs).toBe(expectedMs);
});
