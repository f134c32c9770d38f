/** `replay --on` takes a simulated failure to real processes. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { nightly } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';
import { FORGETFUL } from './modules.ts';

const TEST = 'test ./forgetful.ts -s 1 -t 1 -r 30 --no-report';

it('counts the real runs that fail in the same way', async () => {
  const user = new InProcessUser({ 'forgetful.ts': FORGETFUL });
  const simulated = await user.runJson(TEST);
  const real = await user.runJson('replay latest --on local --test-count 2');
  expect(real).toMatchObject({
    exitCode: 1,
    replayOf: simulated.run,
    isShrunk: false,
    outcomes: { same: 2, other: 0, passed: 0, unknown: 0 },
    forms: [{ form: 'plan', failing: 2, runs: 2 }],
  });
  const { reproduce } = JSON.parse(user.read('runs/latest/result.json'));
  expect(reproduce).toContain(`replay runs/${user.runs()[0]} --on local --form plan`);
  const { stdout } = await user.run(`replay ${simulated.run} --on local --test-count 1`);
  expect(stdout).toContain(`faultline explain runs/${user.runs()[0]}\n`);
});

nightly(() => {
  it('tries every form while the runs fail in another way', async () => {
    const user = new InProcessUser({ 'forgetful.ts': FORGETFUL });
    await user.run(`${TEST} --nemesis kill --nemesis-interval 0.3 --recovery 2`);
    const [scenario, plan] = ['scenario', 'plan'].map((name) =>
      JSON.parse(user.read(`runs/latest/${name}.json`)),
    );
    const failure = { checker: 'counter', type: 'read-too-low' };
    user.write('other.json', JSON.stringify({ version: 1, scenario, plan, failure }));
    const answer = await user.runJson('replay other.json --on local --test-count 3');
    expect(answer).toMatchObject({
      exitCode: 1,
      tests: ['plan', 'faults', 'scenario'].map((form) => ({ form, outcome: 'other' })),
    });
    const stored = answer.tests.map(({ run }) => JSON.parse(readFileSync(`${run}/result.json`)).warnings);
    expect(answer.tests.map(({ warnings }) => warnings)).toEqual(stored);
    expect(new Set(answer.warnings)).toEqual(new Set(stored.flat()));
  }, 180_000);

  it('does not take passing runs for proof that there is no bug', async () => {
    const user = new InProcessUser();
    await user.run('test raft -s 1 -t 2 -r 30 --nodes 1 --no-report');
    const [scenario, plan] = ['scenario', 'plan'].map((name) =>
      JSON.parse(user.read(`runs/latest/${name}.json`)),
    );
    const failure = { checker: 'node-exits', type: 'node-exit' };
    user.write('rare.json', JSON.stringify({ version: 1, scenario, plan, failure }));
    const { exitCode, stdout } = await user.run('replay rare.json --on local --test-count 2');
    expect(stdout).toContain('0 of 2 runs on local failed in the same way');
    expect(stdout).toContain('That does not rule the bug out');
    expect(exitCode).toBe(2);
  });
});
