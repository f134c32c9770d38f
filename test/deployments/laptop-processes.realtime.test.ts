/** Runs of local processes on a control node that is not Linux. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { isAlive, refOf, stateOf } from '../../src/deployments/linux/proc.ts';
import { historyText } from '../compose/compose-user.ts';
import { nightly } from '../tiers.ts';
import { titled } from '../titled.ts';
import { LONG_BOUND, succeedsAfter } from './gates.ts';
import { effective, Laptop, NO_LAPTOP } from './laptop.ts';

describe.skipIf(NO_LAPTOP)(titled('local processes without /proc', NO_LAPTOP), () => {
  // In CI, the test of orphans pauses and kills processes without /proc.
  nightly(() => {
    it('raft is killed and paused', async () => {
      const laptop = new Laptop('darwin');
      const faults = laptop.schedule(
        ['at: 0.1, fault: pause, on: [n1], for: 0.3', 'at: 0.2, fault: kill, on: [n2], for: 0.1'],
        succeedsAfter('resume', 'cas'),
      );
      // No fault comes unless a leader is elected within the time limit.
      const run = await laptop.pass(
        `test raft --on local --nodes 3 --rate 50 -t 6 --recovery 1 ${LONG_BOUND} ${faults}`,
      );
      expect(effective(run)).toEqual(['kill', 'pause']);
    });

    it('Maelstrom nodes are killed and paused', async () => {
      const laptop = new Laptop('darwin').with('examples/maelstrom/js');
      const faults = laptop.schedule(
        ['at: 0.5, fault: pause, on: [n0], for: 0.5', 'at: 1, fault: kill, on: [n1], for: 0.5'],
        succeedsAfter('start', 'echo'),
      );
      const load = '--node-count 2 --time-limit 2 --rate 50 --init-timeout 60 --recovery 2';
      const run = await laptop.pass(
        `maelstrom test -w echo --bin echo.mjs --on local --runs runs ${load} ${faults}`,
      );
      expect(effective(run)).toEqual(['kill', 'pause']);
    });
  });

  it('a server with more nodes than loopback addresses is rejected with the command that adds them', async () => {
    const laptop = new Laptop('darwin', ['127.0.0.2']).with('test/fixtures/http-kv');
    const { exitCode, all } = await laptop.start('test my-server.ts --on local --nodes 4');
    expect(all).toContain(
      '"for i in 3 4; do sudo ifconfig lo0 alias 127.0.0.$i up; done", or use --on docker',
    );
    expect(exitCode).toBe(254);
  });

  it("a pause stops a server's orphans, and the watchdog kills them", async () => {
    const laptop = new Laptop('darwin').with('test/fixtures/http-kv');
    // One orphan has only the node's process group, and the other only its environment.
    const script = `(env -i sleep 600 & echo $! >grouped.pid); (setsid sleep 600 & echo $! >marked.pid); exec "$@"`;
    const target = laptop.user
      .read('my-server.ts')
      .replace("run: ['node'", () => `run: ['sh', '-c', ${JSON.stringify(script)}, 'sh', 'node'`);
    laptop.user.write('my-server.ts', target);
    const faults = laptop.schedule(['at: 0.2, fault: pause, on: [n1], for: 100']);
    const control = laptop.start(`test my-server.ts --on local --rate 10 -t 120 ${faults}`);
    try {
      await expect.poll(() => historyText(laptop.user)).toContain('pause');
      const data = path.join(laptop.user.dir, 'runs', laptop.user.runs()[0]!, 'data', 'n1');
      const files = readdirSync(data).filter((name) => name.endsWith('.pid'));
      const orphans = files.map((name) => refOf(Number(readFileSync(path.join(data, name), 'utf8')))!);
      await expect.poll(() => orphans.map(({ pid }) => stateOf(pid))).toEqual(['T', 'T']);
      control.kill('SIGKILL');
      await expect.poll(() => orphans.filter(isAlive)).toEqual([]);
    } finally {
      control.kill('SIGKILL');
      await control;
    }
  });

  it('the advice for a deployment that needs Linux leads to one that works', async () => {
    const { exitCode, all } = await new Laptop('darwin').start('test raft --on netns');
    expect([exitCode, all]).toEqual([254, expect.stringContaining('use --on docker')]);
  });
});
