/** The commands that follow a failure, on a run with rounds. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';

const LEDGER = fileURLToPath(new URL('../fixtures/slow-ledger.ts', import.meta.url));
const HARMLESS = '{nemesis: disk-slow, time-limit: 4}';
const HARMFUL = '{recipe: stalls, nemesis: pause, rate: 7, time-limit: 5}';

/** Returns the directory of the failed run, with the option that loads its target. */
async function fail(setting: string, rounds: readonly string[]) {
  const user = new InProcessUser();
  const words = `test ${LEDGER} --rate 4 --concurrency 2 --nemesis-interval 1 --seed 1 --set ${setting}`;
  const { stdout } = await user.runHere([...words.split(' '), '--json', '--rounds', `[${rounds}]`]);
  const result = JSON.parse(stdout);
  return { user, result, run: `${result.run} --module ${LEDGER}` };
}

async function expectShrunkToPause(user: InProcessUser, dir: string): Promise<void> {
  const { scenario, valid } = await user.runJson(`test ${dir}/shrunk.json --module ${LEDGER} --no-report`);
  expect(valid).toBe(false);
  expect(scenario).toMatchObject({ nemeses: ['pause'], rate: 7, timeLimitS: 5 });
  expect(scenario).not.toHaveProperty('rounds');
}

it('names the failing round, and shrinks from that round alone', async () => {
  const { user, result, run } = await fail('downS=999', [HARMLESS, HARMLESS, HARMFUL]);
  expect(result.failingRound).toEqual({ index: 2, isAfterRounds: true });
  for (const command of ['replay', 'check'])
    expect((await user.run(`${command} ${run}`)).stdout).toContain('appeared after round 3 of 3 (stalls)');
  expect((await user.run(`shrink ${run}`)).stderr).toContain('with only round 3 of 3 (stalls)');
  await expectShrunkToPause(user, result.run);
});

it('finds the round that caused a loss which only the final read shows', async () => {
  const { user, result, run } = await fail('hiddenS=999', [HARMLESS, HARMFUL, HARMLESS]);
  expect(result.failingRound.isAfterRounds).toBe(true);
  await user.run(`shrink ${run}`);
  await expectShrunkToPause(user, result.run);
});
