/** The server of docs/guides/testing-a-server.md and ci.md, before and after each fix. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { notesTutorial } from '../e2e/tutorial.ts';
import { scaled } from '../tiers.ts';

const OPTIONS = '--on sim -t 3 --rate 20 --recovery 2 --nemesis-interval 0.5 --jobs 1 --no-report';

it.each([
  ...scaled(
    [],
    [
      ['inMemory', 'kill', 1],
      ['unsynced', 'kill', 0],
    ],
  ),
  ['unsynced', 'power', 1],
  ['synced', 'power', 0],
])('the %s server under %s exits with %i', async (variant, nemesis, expected) => {
  const user = new InProcessUser({
    'server.mjs': notesTutorial[variant](),
    'target.yaml': notesTutorial.target(),
  });
  const seeds = expected === 0 ? 1 : 10;
  const { exitCode, stdout, stderr } = await user.run(
    `soak target.yaml ${OPTIONS} --nemesis ${nemesis} --seeds ${seeds}`,
  );
  expect(exitCode, stdout + stderr).toBe(expected);
});
