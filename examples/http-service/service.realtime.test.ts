import { run } from 'faultline/vitest';
import { expect, it } from 'vitest';

it('keeps what it has acknowledged when it is killed', async () => {
  const target = new URL('./target.ts', import.meta.url);
  const load = { timeLimitS: 3, recoveryS: 1, rate: 100 };
  // A slow response on a busy machine is no outage.
  const checkerOptions = { 'availability.boundMs': 60_000 };
  const outcome = await run({
    target,
    on: 'local',
    nemeses: ['kill'],
    nemesisIntervalS: 1,
    ...load,
    checkerOptions,
  });
  expect(outcome).toBeValid();
}, 90_000);
