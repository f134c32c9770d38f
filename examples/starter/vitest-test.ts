/** Run with `npx --no-install vitest run`. See node_modules/faultline/docs/guides/vitest.md. */
import { run } from 'faultline/vitest';
import { expect, it } from 'vitest';

const target = new URL('./target.ts', import.meta.url);
// For a system that the simulator cannot run, use `on: 'local'`.
const scenario = { target, on: 'sim', nemeses: ['kill'], nemesisIntervalS: 2, timeLimitS: 6, recoveryS: 5 };

it('never ships and refunds the same order, even if it crashes', async () => {
  expect(await run(scenario)).toBeValid();
}, 120_000);

// A test that cannot fail proves nothing.
it('catches a server that loses orders in a crash', async () => {
  expect(await run({ ...scenario, settings: { storage: 'memory' } })).toFind('shipped-and-refunded');
}, 120_000);
