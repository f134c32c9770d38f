/** The held fault, on a Node server whose failover takes 15 s, and on a program on `Env`. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const TARGET = fileURLToPath(new URL('../fixtures/async-primary/target.yaml', import.meta.url));
const NEVER = `${TARGET} --on sim --set takeoverS=1000 --nemesis partition -t 5 --rate 5 --no-report`;

it('finds a loss behind a slow failover in the first seed with faults, and says who led', async () => {
  const user = new InProcessUser();
  const soak = await user.runJson(`soak ${TARGET} --on sim --nemesis partition --seeds 3`);
  expect(soak.seeds).toMatchObject([{ recipe: 'failover', valid: false, verified: true }]);
  expect(soak.failovers).toMatchObject([{ from: 'n1', to: 'n2' }]);
  expect(soak.failoverSummary.longestMs / 1000).toSatisfy((seconds) => seconds > 14 && seconds < 18);
  const report = readFileSync(soak.report, 'utf8');
  expect(report).toContain('n1 → n2');
  expect(report).toContain('n2 had become leader by');
  expect(report).not.toContain('Two leaders');
});

it('warns in a test, and is unknown in a soak, if the leader never changes', async () => {
  const user = new InProcessUser();
  const test = await user.runJson(`test ${NEVER} --pace failover --recovery 2 --seed 1`);
  expect(test).toMatchObject({ valid: true, warningDetails: [{ code: 'untested-failover' }] });
  expect(test.warnings[0]).toMatch(/--load-delay 30\b/);
  const soak = await user.runJson(`soak ${NEVER} --recovery 2 --seeds 1`);
  expect(soak).toMatchObject({ valid: 'unknown', causes: [{ code: 'untested-failover' }] });
  expect(soak.reasons[0]).toMatch(/^failover was not tested: .* --pace failover .*--time-limit 120/);
});

it('ends long before the time limit once a program on Env has failed over', async () => {
  const command =
    'test raft --nemesis kill --pace failover -t 1000 --rate 10 --recovery 2 --seed 1 --no-report';
  const { stdout } = await new InProcessUser().run(command);
  expect(stdout).toMatch(/^VALID/);
  expect(stdout).toMatch(/^leader +1 failover, [\d.]+ s\ntime +\d\d?\.\d s simulated/m);
});

it('rejects the pace without a fault that can depose a leader', async () => {
  const { stderr } = await new InProcessUser().run('test raft --nemesis clock --pace failover');
  expect(stderr).toContain('--pace failover needs a fault to hold');
});
