/** Fault localization, which runs in worker processes, for a violated state invariant of a Node program. */
import { expect, it } from 'vitest';
import { scaled } from '../tiers.ts';
import { EXPORTING, TEST, userWith } from './monitored-server.ts';

it('explain blames the program, not the invariant', async () => {
  const monitor = `{ afterTurn({ program }) {
    if (program.leaked.length > 0) cluster.fail({ invariant: 'no-leak', message: 'a request is retained' });
  } }`;
  const server = EXPORTING.replace('const key', 'if (request.url) leaked.push(request);\nconst key');
  const user = userWith(monitor, `${server}\nexport const leaked = [];`);
  await user.run(TEST.replace('--rate 20', '--rate 5'));
  // The sample has a budget of 20 trials. Patches of the program do not count.
  const { stdout, stderr } = await user.runHere('explain latest --jobs 1 --budget 600', {
    jobMs: scaled(30_000, 0),
  });
  const suspects = stdout.split('Suspect functions:')[1];
  expect(suspects, stdout + stderr).toMatch(/server\.mjs:\d+ answer/);
  expect(suspects).not.toMatch(/my-server\.ts:\d/);
});
