/**
 * Crash sweep over a database's lifecycle. The operator's node is killed at each API or database call: either
 * before the call is sent, or after it took effect but before the operator sees the response.
 */
import { expect, it } from 'vitest';
import { EXHAUSTIVE, sample } from '../../test/tiers.ts';
import type { AdminTask } from './controller/admin.ts';
import { Jobs } from './controller/jobs.ts';
import { Operator } from './controller/operator.ts';
import type { Observed } from './controller/steps.ts';
import { KIND } from './databases.ts';
import { TestKubernetes } from './testing/test-kubernetes.ts';

const RESTART_MS = 500;

/** Crashes at call number `fatal`, counting from 1. Returns the number of calls. */
async function runLifecycle(fatal: number, when: 'before' | 'after'): Promise<number> {
  let calls = 0;
  const kube: TestKubernetes = new TestKubernetes((node) => {
    const crash = () => {
      const { faults } = kube.cluster;
      faults.process.kill([node]);
      kube.after(RESTART_MS, () => void faults.process.start([node]));
    };
    const crashable = <T>(call: (done: (outcome: T) => void) => void, done: (outcome: T) => void) => {
      if (++calls !== fatal) call(done);
      else if (when === 'after') call(crash);
      else crash();
    };
    class CrashingOperator extends Operator {
      protected override change(...[change, done]: Parameters<Operator['change']>): void {
        crashable((end) => super.change(change, end), done);
      }
    }
    class CrashingJobs extends Jobs {
      protected override run<T>(seen: Observed, task: AdminTask<T>, done: (outcome?: T) => void): void {
        crashable((end) => super.run(seen, task, end), done);
      }
    }
    return {
      operator: (options) => new CrashingOperator(options),
      jobs: (options) => new CrashingJobs(options),
    };
  });
  await kube.declare({ size: 1, version: '1', rollBackAfterSeconds: 1 });
  await kube.transact([{ f: 'put', key: 'rows/bills/1', value: { euros: 3 } }]);
  await kube.declare({ size: 3, secretRevision: 2 });
  await kube.declare({ version: '2' });
  await kube.declare({ version: '3-broken' }, 'RolledBack');
  await kube.request(KIND.migration, {
    name: 'cents',
    table: 'bills',
    version: 1,
    from: 'euros',
    to: 'cents',
    multiplyBy: 100,
  });
  await kube.declare({ size: 1, version: '2' });
  await kube.request(KIND.backup, { name: 'last' });
  await kube.destroy();
  await kube.declare({ size: 1, version: '2', restoreFrom: 'last' });
  expect(await kube.transact([{ f: 'range', prefix: 'rows/' }])).toEqual([{ cents: 300 }]);
  expect(await kube.list(KIND.claim)).toHaveLength(1);
  expect(await kube.violations()).toEqual([]);
  return calls;
}

it('completes the lifecycle of a database, wherever the operator crashes', {
  timeout: 1_200_000,
}, async () => {
  const calls = await runLifecycle(0, 'before');
  expect(calls).toBeGreaterThan(80);
  const everyCall = Array.from({ length: calls }, (_, i) => i + 1);
  for (const at of sample(everyCall, 1, calls >> 1))
    for (const when of ['before', 'after'] as const)
      await expect(runLifecycle(at, when), `${when} call ${at} of ${calls}`).resolves.toBeGreaterThanOrEqual(
        at,
      );
  if (EXHAUSTIVE) console.info(`${2 * calls} crashes at ${calls} calls`);
});
