/** The published anomalies of third-party servers show in the simulator too, and their controls are valid. */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Catalog } from '../../src/catalog.ts';
import { whyNoAddon } from '../../src/runtimes/native/tracer/addon.ts';
import { runInCheckout } from '../cli/in-checkout.ts';
import { isInstalled } from '../installed.ts';
import { scratchDirectory } from '../setup/scratch.ts';
import { EXHAUSTIVE, scaled } from '../tiers.ts';

const RUN_MS_MAX = 1_200_000;
const QUICK = [
  ['redis', 'everysec', /✗ set: .*lost/, 'always'],
  ['etcd', 'serializable-reads', /✗ linearizable/, 'linearizable-reads'],
];
const ALL = [
  ...QUICK,
  ['redis-sentinel', 'partition', /✗ set: .*lost/, 'no-faults'],
  ['redis-cluster', 'failover', /✗ set: .*lost/, 'no-faults'],
  ['postgres', 'asynchronous-commit', /✗ set: .*lost/, 'synchronous-commit'],
  ['postgres', 'write-skew', /G2-item/, 'serializable'],
  ['postgres-replica', 'stale-standby', /✗ set-full/, 'remote-apply'],
  ['etcd', 'locks', /✗ set: .*lost/, 'fenced-locks'],
  ['nats', 'power-failure', /✗ set: .*lost/, 'kill'],
  // The replica that serves the final read decides whether a diverged message is lost or only stale.
  ['nats', 'replica-divergence', /✗ set(-full)?: .*(lost|stale)/],
];
/** A soak ends at its first failure, so it starts at a seed that is known to fail. The default is 0. */
const FIRST_SEEDS = { locks: 1, 'replica-divergence': 1 };
const servers = await new Catalog().all('server');

/** etcd needs about a second of CPU time per virtual second, so its stale reads get only three pauses. */
function shortened(finding) {
  if (finding !== 'serializable-reads') return '';
  const pauses = readFileSync(
    new URL('../../targets/external/etcd/brief-pauses.yaml', import.meta.url),
    'utf8',
  );
  const file = `${scratchDirectory('faultline-etcd-')}/pauses.yaml`;
  writeFileSync(file, JSON.stringify(parse(pauses).slice(0, 3)));
  return `--schedule ${file} --time-limit 5 --recovery 1`;
}

function whyNot(server) {
  const { programs } = servers.find(({ name }) => name === server).install;
  const missing = programs.find((program) => !isInstalled(program));
  return whyNoAddon() ?? (missing && `it needs ${missing}`);
}

describe.each(scaled(QUICK, ALL))('%s in the simulator', (server, finding, anomaly, control) => {
  const obstacle = whyNot(server);
  if (obstacle !== undefined) {
    it.skip(`NOT TESTED, ${obstacle}`, () => {});
    return;
  }
  function run(command, name) {
    const file = `targets/external/${server}/${name}.yaml`;
    // A soak would sample faults where a single run has none.
    const hasFaults = /^(nemesis|schedule):/m.test(
      readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8'),
    );
    const faults = hasFaults ? '' : '--nemesis none';
    return runInCheckout(`${command} --config ${file} --on sim -r 30 --no-report ${faults}`);
  }

  it(`has the finding ${finding}, which replays`, { timeout: RUN_MS_MAX }, async () => {
    const { exitCode, stdout, stderr } = await run(
      `soak --seeds 10 --first-seed ${FIRST_SEEDS[finding] ?? 0} --jobs 1 ${shortened(finding)}`,
      `findings/${finding}`,
    );
    expect(exitCode, stdout + stderr).toBe(1);
    expect(stdout).toMatch(anomaly);
    expect(stdout).toContain('same trace hash');
  });

  // etcd's control needs its long recovery period, so only an exhaustive run has it.
  if (control === undefined || (server === 'etcd' && !EXHAUSTIVE)) return;
  it(`passes the control ${control}`, { timeout: RUN_MS_MAX }, async () => {
    const { exitCode, stdout, stderr } = await run('test --seed 1', `controls/${control}`);
    expect(exitCode, stdout + stderr).toBe(0);
  });
});
