/** The scout of a real soak is a process of its own. */
import { getPriority } from 'node:os';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../deployments/echo-cluster.ts';
import { User } from './user.ts';

/** A zombie has no arguments. */
async function scouts(): Promise<{ readonly pid: number; readonly parent: number }[]> {
  const { stdout } = await execa('ps', ['-A', '-ww', '-o', 'pid=,ppid=,args=']);
  const rows = stdout.split('\n').filter((line) => line.includes('scout-worker'));
  return rows.map((line) => line.trim().split(/\s+/).map(Number)).map(([pid, parent]) => ({ pid, parent }));
}

it('the scout has the lowest priority, and ends when its soak is killed', async () => {
  const user = new User();
  const soak = user.start('soak raft --on local --nodes 1 --rate 10 --budget 5m --no-report');
  onTestFinished(() => void soak.kill('SIGKILL'));
  const ownScout = async () => (await scouts()).find(({ parent }) => parent === soak.pid);
  await until(async () => (await ownScout()) !== undefined, 200);
  const { pid } = await ownScout();
  await until(() => getPriority(pid) === 19);
  expect(getPriority(soak.pid)).toBe(getPriority());

  soak.kill('SIGKILL');
  await until(async () => (await scouts()).every((each) => each.pid !== pid), 200);
});
