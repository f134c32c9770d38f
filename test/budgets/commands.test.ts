/** The main commands stay within their budgets of simulated work. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { withoutBaseline } from '../node-simulation/without-baseline.ts';
import { LOSSY_SERVICE } from './lossy-service.ts';
import { runWithin } from './work.ts';

it("the README's main command", async () => {
  const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const [, command] = /faultline (test raft .*--seed \d+)$/m.exec(readme);
  const budget = { boots: 1, events: 140_000, systemCalls: 0 };
  expect(await runWithin(new InProcessUser(), `${command} --no-report`, budget)).toMatchObject({
    valid: true,
  });
});

it('a short soak of raft', async () => {
  const budget = { boots: 7, events: 150_000, systemCalls: 0 };
  expect(await runWithin(new InProcessUser(), 'soak raft --seeds 6', budget)).toMatchObject({ valid: true });
});

it('finding and shrinking the failure of a Node service', async () => {
  withoutBaseline();
  const user = new InProcessUser(LOSSY_SERVICE);
  const soak = 'soak target.yaml --on sim --nodes 1 --no-report';
  const found = await runWithin(user, soak, { boots: 7, events: 9000, systemCalls: 0 });
  expect(found).toMatchObject({ valid: false });
  const shrink = 'shrink latest --no-report';
  const shrunk = await runWithin(user, shrink, { boots: 20, events: 2300, systemCalls: 0 });
  expect(shrunk).toMatchObject({ isMinimal: true });
});
