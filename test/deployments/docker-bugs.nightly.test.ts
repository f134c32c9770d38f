/**
 * Planted bugs that need a fault are caught in containers too, by the checker that catches them in
 * simulation. test/kubernetes/systems has the bugs of raft and stream.
 */
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { connectEngine } from '../../src/deployments/docker/engine.ts';
import { DIRECTORY_LABEL } from '../../src/deployments/docker/labels.ts';
import { findMade } from '../../src/deployments/docker/removal.ts';
import docker from '../../src/deployments/docker.ts';
import { User } from '../cli/user.ts';

const { available, reason } = await docker.available();

const KILL_ONE = 'fault: kill, on: n2, for: 1';
/** Each fault is injected twice, in case the first meets a cluster that is still warming up. */
const CASES = [
  ['kv', 'last-write-wins', 'siblings', 'fault: partition, on: n2, for: 3'],
  ['crdt', 'dot-reuse', 'crdt', KILL_ONE],
  ['scheduler', 'ack-before-completion', 'jobs', KILL_ONE],
  ['limiter', 'wall-clock', 'permits', 'fault: bump-clock, on: all, offsetMs: 60000, for: 1'],
] as const;

describe.runIf(available)(available ? 'in containers' : `in containers: NOT TESTED, ${reason}`, () => {
  it.each(CASES)('%s with %s is invalid', { timeout: 600_000 }, async (target, bug, workload, fault) => {
    const user = new User({ 'faults.yaml': [3, 8].map((atS) => `- { at: ${atS}, ${fault} }\n`).join('') });
    const options = '--on docker --nodes 3 --schedule faults.yaml --rate 1000 -t 12 --recovery 5 --no-report';
    const { stdout, stderr, exitCode } = await user.run(
      `test ${target} --bug ${bug} -w ${workload} ${options}`,
    );
    expect(exitCode, stdout + stderr).toBe(1);
    const catalog = new Catalog();
    const { plugin } = await catalog.findBug(await catalog.target(target), bug);
    expect(stdout).toContain(`✗ ${plugin.caughtBy}:`);
    const made = await findMade(await connectEngine());
    expect(made.filter(({ labels }) => labels[DIRECTORY_LABEL]?.startsWith(user.dir))).toEqual([]);
  });
});
