/** The steps of `afterStart` in the simulator. */
import { expect, it } from 'vitest';
import { SHORT, storedText } from './described-user.ts';
import { KILL, lockedServerUser } from './locked-server.ts';

it('unlocks a node after its first start and after a kill, with the key that setUp saved', async () => {
  const { exitCode, stdout, stderr } = await lockedServerUser('POST /unlock/{secret}').run(
    `test locked.yaml ${SHORT} ${KILL}`,
  );
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stdout).toContain('killed 1, started 1');
});

it('names a step that keeps failing, without the saved key', async () => {
  const user = lockedServerUser('POST /unlocc/{secret}');
  const { exitCode, stdout, stderr } = await user.run(`test locked.yaml ${SHORT} --start-timeout 1`);
  expect(exitCode).not.toBe(0);
  expect(stdout + stderr).toMatch(/n1: afterStart.*POST\s+\/unlocc\/\*\*\*: 503 locked/s);
  expect(stdout + stderr + storedText(user)).not.toContain('made-up-key');
});

it('rejects a placeholder that nothing saves', async () => {
  const { stderr } = await lockedServerUser('POST /unlock/{secrte}').run(`test locked.yaml ${SHORT}`);
  expect(stderr).toMatch(/afterStart has an unknown placeholder "secrte"/);
});
