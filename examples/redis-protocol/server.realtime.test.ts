import { run } from 'faultline/vitest';
import { expect, it } from 'vitest';

it('counts what it has acknowledged, however often it is killed', async () => {
  const target = new URL('./target.ts', import.meta.url);
  const load = { timeLimitS: 3, recoveryS: 1, rate: 100 };
  // A slow response on a busy machine is no outage.
  const checkerOptions = { 'availability.boundMs': 60_000 };
  const faults = { nemeses: ['kill'], nemesisIntervalS: 1 };
  expect(await run({ target, on: 'local', ...faults, ...load, checkerOptions })).toBeValid();
}, 90_000);
