/**
 * Each classic mistake of the Node services and replicated systems reaches a client, in a run that passes
 * without it. `npm run bench -- detection` measures how soon a default soak finds them.
 */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MISTAKES as WITH_REGRESSION } from '../../tools/bench/shared/regression-project.ts';
import { runInCheckout } from '../cli/in-checkout.ts';
import { mistakes as consensus } from '../fixtures/node-systems/consensus.ts';
import { mistakes as primaryBackup } from '../fixtures/node-systems/primary-backup.ts';

/** Scenarios that a default soak has found. If one no longer fails, the test soaks its target again. */
const SCENARIOS = [
  `node-mistakes/cache-fill.ts --nemesis reset --nemesis-option reset.from=db-1,reset.to=api-1
    --nemesis-interval 0.5 --set bug=true --nodes 2 --concurrency 24 --rate 150 --time-limit 5
    --recovery-rate 10 --short-recovery --seed 12`,
  `node-mistakes/checkpoint.ts --nemesis crash-point --nemesis-targets rename
    --nemesis-option crash-point.occurrence=1 --nemesis-interval 30 --pace brief --set bug=true --nodes 1
    --concurrency 24 --rate 1 --time-limit 120 --recovery-rate 1 --short-recovery --seed 6`,
  `node-mistakes/connection-pool.ts --nemesis step --nemesis-targets hold-step,pause-step
    --nemesis-option step.perRound=8 --set bug=true --nodes 2 --concurrency 24 --rate 7 --time-limit 45
    --recovery-rate 5 --short-recovery --op-timeout 15 --seed 2`,
  `node-mistakes/failover.ts --nemesis step --nemesis-targets kill-step,reset-step
    --nemesis-option step.perRound=14 --nemesis-interval 1 --set bug=true --nodes 3 --concurrency 24
    --rate 28 --time-limit 9 --recovery-rate 5 --short-recovery --seed 1`,
  `node-mistakes/group-commit.ts --nemesis power --nemesis-interval 0.5 --pace brief --set bug=true
    --nodes 1 --concurrency 24 --rate 150 --time-limit 5 --recovery-rate 5 --seed 1`,
  `node-mistakes/id-blocks.ts --nemesis crash-point,disk-full --nemesis-interval 4 --pace brief
    --set bug=true --nodes 2 --concurrency 24 --rate 5 --time-limit 80 --recovery-rate 5 --short-recovery
    --seed 50`,
  `node-mistakes/idempotent-retry.ts --nemesis crash-point --nemesis-targets rename,ledger-1
    --nemesis-option crash-point.occurrence=1,crash-point.callsLater=1,crash-point.crash=kill
    --nemesis-interval 4.6 --pace brief --set bug=true --nodes 2 --concurrency 24 --rate 11 --time-limit 19
    --recovery-rate 5 --short-recovery --seed 12`,
  `node-mistakes/outbox.ts --nemesis step --nemesis-targets kill-step,reset-step
    --nemesis-option step.perRound=14 --nemesis-interval 1 --set bug=true --nodes 2 --concurrency 24
    --rate 28 --time-limit 9 --recovery-rate 5 --seed 1`,
  `node-mistakes/read-lease.ts --nemesis step --nemesis-targets kill-step,reset-step
    --nemesis-option step.perRound=14 --nemesis-interval 1 --set bug=true --nodes 3 --concurrency 24
    --rate 28 --time-limit 9 --recovery-rate 5 --short-recovery --seed 1`,
  `node-mistakes/read-repair.ts --nemesis crash-point,disk-full,partition,power --nemesis-interval 2
    --pace adaptive --trigger any --set bug=true --nodes 3 --concurrency 18 --rate 20 --time-limit 40
    --recovery-rate 5 --short-recovery --op-timeout 1 --seed 9 --branch 5.208:20`,
  `node-mistakes/timestamps.ts --nemesis-interval 2 --set bug=true --nodes 3 --concurrency 64 --rate 2000
    --time-limit 0.1 --op-timeout 10 --seed 0`,
  `node-mistakes/two-phase-commit.ts --nemesis partition --nemesis-interval 6 --pace brief --trigger any
    --set bug=true --nodes 3 --concurrency 1 --rate 5 --time-limit 24 --short-recovery --op-timeout 3
    --seed 27`,
  `node-systems/consensus.ts --nemesis clock,disconnect,kill,partition --nemesis-interval 1 --pace adaptive
    --trigger any --set mistake=votes-by-length --nodes 3 --concurrency 18 --rate 20 --time-limit 40
    --recovery-rate 5 --short-recovery --op-timeout 1 --seed 3`,
  `node-systems/consensus.ts --nemesis crash-point,packet,partition,pause,power --nemesis-interval 1
    --pace adaptive --set mistake=skips-term-check --nodes 3 --concurrency 18 --rate 30 --time-limit 5
    --recovery-rate 5 --short-recovery --op-timeout 3 --seed 2`,
].map((words) => words.replace(/\s+/g, ' '));
/** scripted-mistakes.test.ts shows these, which no soak is known to find. */
const SCRIPTED = [
  'consensus-forgets-vote',
  'consensus-commits-old-terms',
  'primary-backup-accepts-late-writes',
  'primary-backup-trusts-backup-after-restart',
];

const services = readdirSync(new URL('../fixtures/node-mistakes', import.meta.url))
  .filter((name) => name.endsWith('.ts') && name !== 'service.ts')
  .map((name) => [`node-mistakes/${name}`, 'bug=true']);
// regressions.integration.test.ts replays the mistakes that have a stored regression.
const systems = Object.entries({ consensus, 'primary-backup': primaryBackup }).flatMap(([system, mistakes]) =>
  Object.keys(mistakes)
    .filter((mistake) => ![...WITH_REGRESSION, ...SCRIPTED].includes(`${system}-${mistake}`))
    .map((mistake) => [`node-systems/${system}.ts`, `mistake=${mistake}`]),
);

/** The arguments of a `test` command that fails with the setting. */
async function failingCommand(target: string, setting: string): Promise<string> {
  const stored = SCENARIOS.find((each) => each.startsWith(target) && each.includes(` ${setting} `));
  if (stored !== undefined) {
    const command = `test ./test/fixtures/${stored} --on sim --no-report`;
    if ((await runInCheckout(command)).exitCode === 1) return command;
  }
  const found = await runInCheckout(
    `soak ./test/fixtures/${target} --on sim --set ${setting} -j 1 --no-report`,
  );
  expect(found.exitCode, found.stdout + found.stderr).toBe(1);
  const [, command] = /^reproduce +npx --no-install faultline (.*)$/m.exec(found.stdout);
  console.info(`SCENARIOS lacks a failing entry: ${command}`);
  return `${command} --no-report`;
}

it.each(services)('%s fails with %s, and not without it', { timeout: 600_000 }, async (target, setting) => {
  const fixed = await runInCheckout((await failingCommand(target, setting)).replace(setting, 'bug=false'));
  expect(fixed.stdout, fixed.stderr).toContain('✓');
  expect(fixed.stdout).not.toContain('✗');
});

it.each(systems)(
  '%s fails with %s, and is valid without it',
  { timeout: 600_000 },
  async (target, setting) => {
    const fixed = await runInCheckout(
      (await failingCommand(target, setting)).replace(setting, 'mistake=none'),
    );
    expect(fixed.stdout, fixed.stderr).toMatch(/^VALID/);
  },
);
