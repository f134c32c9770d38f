/** Bundled systems in pods: they are valid under faults that are proven, and planted bugs are caught. */
import path from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { User } from '../cli/user.ts';
import { CAN_RUN, SETUP_MS, titled, useCluster } from './cluster/index.ts';

const ROOT = path.join(import.meta.dirname, '../..');
const TIMEOUT_MS = 600_000;
const catalog = new Catalog();

/** All systems have the same pods. suites/nightly-docker.yaml gives each system these faults. */
const TARGETS = ['raft', 'log'];
/** One fault at a time, so that the clients see each. */
const FAULTS = [
  'at: 3, fault: partition, on: n2, for: 3',
  'at: 8, fault: kill, on: n1, for: 2',
  'at: 13, fault: bump-clock, on: n3, offsetMs: 60000, for: 2',
];
/** A fault is injected twice, in case the first meets a cluster that is still warming up. */
const twice = (fault) => [3, 8].map((atS) => `at: ${atS}, ${fault}`);
const BUGS = [
  ['raft', 'ack-before-majority', 'register', twice('fault: partition, on: leader, for: 3')],
  ['stream', 'upgrade-forgets-state', 'counter --set upgradeAfter=5', twice('fault: kill, on: n2, for: 1')],
];

const scheduled = (faults) => new User({ 'faults.yaml': faults.map((each) => `- { ${each} }\n`).join('') });

describe.runIf(CAN_RUN)(titled('in pods'), { timeout: TIMEOUT_MS }, () => {
  let on = '';

  beforeAll(async () => {
    const cluster = await useCluster();
    on = `--on kubernetes --context ${cluster.context} --agent-image ${await cluster.loadNodeImage()} --seed 1`;
    vi.stubEnv('KUBECONFIG', cluster.kubeconfig);
    return () => vi.unstubAllEnvs();
  }, SETUP_MS);

  it.each(TARGETS)('%s is valid under a partition, a kill and clock skew', async (target) => {
    const load = '--rate 200 --concurrency 3n -t 16 --no-report';
    const { stdout, stderr, exitCode } = await scheduled(FAULTS).run(
      `test ${target} ${on} --schedule faults.yaml ${load}`,
    );
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/^partition +1 fault took effect.* packets dropped [1-9]/m);
    expect(stdout).toMatch(/^kill +1 fault took effect; on n1; killed 1, started 1/m);
    expect(stdout).toMatch(/^clock +1 fault took effect; on n3/m);
  });

  it('raft is valid under a pause, a slow link, a rolling restart and an upgrade', async () => {
    const user = scheduled([
      'at: 2, fault: pause, on: n2, for: 2',
      'at: 5, fault: packet, delay: 50ms, for: 2',
      'at: 8, fault: restart, on: rolling, for: 9',
      'at: 18, fault: upgrade, for: 9',
    ]);
    const options = `--nodes 3 --rate 200 -t 28 --nemesis-option installation=${ROOT} --no-report`;
    const { stdout, stderr, exitCode } = await user.run(`test raft ${on} --schedule faults.yaml ${options}`);
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/^pause +1 fault took effect; on n2; paused 1, resumed 1/m);
    expect(stdout).toMatch(/^packet +1 fault took effect/m);
    expect(stdout).toMatch(/^restart +3 faults took effect; on n1 n2 n3; stopped 3/m);
    expect(stdout).toMatch(/^upgrade +3 faults took effect;.* on n1 n2 n3/m);
  });

  it.each(BUGS)('%s with %s is invalid', async (target, bug, workload, faults) => {
    const user = scheduled(faults);
    const options = '--nodes 3 --schedule faults.yaml --rate 500 -t 12 --recovery 5';
    const { stdout, stderr, exitCode } = await user.run(
      `test ${target} --bug ${bug} -w ${workload} ${on} ${options}`,
    );
    expect(exitCode, stdout + stderr).toBe(1);
    const { plugin } = await catalog.findBug(await catalog.target(target), bug);
    expect(stdout).toContain(`✗ ${plugin.caughtBy}:`);
    expect(user.read('runs', 'latest', 'report.html')).toContain('kubernetes');
    // The stored history gives the same verdict without the cluster.
    expect((await user.run('check latest')).stdout).toContain(`✗ ${plugin.caughtBy}:`);
  });
});
