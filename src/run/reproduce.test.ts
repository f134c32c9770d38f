import { expect, it } from 'vitest';
import { reproduceCommand } from './reproduce.ts';
import { resolveScenario } from './resolve.ts';

it.each([
  ['./test/fixtures/my-target.ts', undefined],
  ['./examples/http-service/target.ts', 'sim'],
])('the command for a simulated run of %s has --on only if it needs it', async (target, on) => {
  const command = reproduceCommand(await resolveScenario({ target, on: 'sim' }));
  expect(/--on (\S+)/.exec(command)?.[1]).toBe(on);
});
