/** Runs from a control node that reaches only the engine's socket, or that is not Linux. */
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { connectEngine } from '../../src/deployments/docker/engine.ts';
import { DIRECTORY_LABEL } from '../../src/deployments/docker/labels.ts';
import { findMade } from '../../src/deployments/docker/removal.ts';
import { ROOT } from '../../src/deployments/linux/paths.ts';
import { isAlive, refOf, stateOf } from '../../src/deployments/linux/proc.ts';
import { treeOf } from '../../src/deployments/linux/process-tree.ts';
import { buildRedisImage, CAN_RUN, historyText, RUN_MS_MAX } from '../compose/compose-user.ts';
import { EXHAUSTIVE } from '../tiers.ts';
import { Laptop, NO_LAPTOP } from './laptop.ts';

const isRemote = /^(tcp|ssh):/.test(process.env.DOCKER_HOST ?? '');
const noEngine = NO_LAPTOP ?? (CAN_RUN && !isRemote ? undefined : 'needs an engine on a socket, and Compose');
const titled = (name: string, obstacle?: string) => (obstacle ? `${name}: NOT TESTED, ${obstacle}` : name);
const TUNNEL = 'clients use a tunnel through the engine';
const WAIT = { timeout: 60_000, interval: 100 };

function laptopWith(directory: string, ...options: ConstructorParameters<typeof Laptop>): Laptop {
  const laptop = new Laptop(...options);
  cpSync(path.join(ROOT, directory), laptop.user.dir, { recursive: true });
  return laptop;
}

function schedule({ user }: Laptop, ...faults: readonly string[]): string {
  user.write('faults.yaml', faults.map((fault) => `- { ${fault} }`).join('\n'));
  return '--schedule faults.yaml';
}

async function leftovers({ home }: Laptop): Promise<string[]> {
  const made = await findMade(await connectEngine());
  return made.filter(({ labels }) => labels[DIRECTORY_LABEL]?.startsWith(home)).map(({ name }) => name);
}

function effective({ faults }): string[] {
  return faults
    .filter(({ effectCount }) => effectCount > 0)
    .map(({ nemesis }) => nemesis)
    .sort();
}

describe.skipIf(noEngine)(titled('containers from a laptop', noEngine), { timeout: RUN_MS_MAX }, () => {
  it('raft passes under partitions and kills, and its logs and files come back', async () => {
    const laptop = new Laptop('darwin');
    const faults = schedule(
      laptop,
      'at: 1, fault: partition, on: [n1], for: 2',
      'at: 2, fault: kill, on: [n2], for: 1',
    );
    const run = await laptop.pass(`test raft --on docker --nodes 3 --rate 200 -t 8 --recovery 4 ${faults}`);
    expect(run.output).toContain(TUNNEL);
    expect(effective(run)).toEqual(['kill', 'partition']);
    expect(run.read('logs', 'n2.log')).not.toBe('');
    expect(run.read('data', 'n2.tar.gz')).not.toBe('');
    expect(await leftovers(laptop)).toEqual([]);
  });

  it.each(EXHAUSTIVE ? ['target.ts', 'compose.yaml'] : ['target.ts'])(
    'the Compose example passes under partitions and kills: %s',
    async (file) => {
      await buildRedisImage();
      const laptop = laptopWith('examples/compose', 'darwin');
      const faults = schedule(
        laptop,
        'at: 1, fault: partition, on: [redis], for: 2',
        'at: 3, fault: kill, on: [api, worker], for: 1',
      );
      const hasClients = file === 'target.ts';
      const load = hasClients ? '--rate 30 --op-timeout 20' : '--concurrency 2';
      const run = await laptop.pass(`test ${file} -t 5 --recovery 3 ${faults} ${load}`);
      expect(run.output.includes(TUNNEL)).toBe(hasClients);
      expect(effective(run)).toEqual(['kill', 'partition']);
      expect(run.read('logs', 'api.log')).toContain('listening on port 8080');
      expect(run.read('logs', 'worker.log')).toContain('the worker ships several orders at once');
      expect(await leftovers(laptop)).toEqual([]);
    },
  );

  it.each([['my-server.ts', 'linux'], ...(EXHAUSTIVE ? [['my-server-python.ts', 'darwin']] : [])])(
    "a user's server gets its files, and refuses connections while it is down: %s from %s",
    async (file, platform) => {
      const laptop = laptopWith('test/fixtures/http-kv', platform as 'linux');
      // The server has no disk, so a restart would lose its registers.
      laptop.user.write(
        'server.mjs',
        laptop.user.read('server.mjs').replace('new Map()', 'durable()') + DURABLE,
      );
      const faults = schedule(laptop, 'at: 1, fault: kill, on: [n1], for: 1');
      const run = await laptop.pass(`test ${file} --on docker --rate 50 -t 3 --recovery 4 ${faults}`);
      expect(run.output).toContain(TUNNEL);
      const refused = run.history.findLastIndex(
        ({ type, error }) => type === 'fail' && error === 'connection-refused',
      );
      expect(refused).toBeGreaterThan(0);
      expect(run.history.slice(refused).some(({ type, f }) => type === 'ok' && f === 'read')).toBe(true);
      expect(await leftovers(laptop)).toEqual([]);
    },
  );

  it.runIf(EXHAUSTIVE)('clients of Redis Cluster follow the addresses that it advertises', async () => {
    const run = await new Laptop('linux').pass('test redis-cluster --on docker --rate 50 -t 3 --recovery 0');
    expect(run.output).toContain(TUNNEL);
    expect(run.counts).toMatchObject({ info: 0 });
    // Process 3 starts at n4, a replica, which redirects every request.
    const served = run.history.filter(({ process, type }) => process === 3 && type === 'ok');
    expect(served.length).toBeGreaterThan(0);
    expect(served.map(({ node }) => node)).not.toContain('n4');
  });

  it.runIf(EXHAUSTIVE)('faults between clients and nodes reach the tunnelled connections', async () => {
    const laptop = laptopWith('test/fixtures/http-kv', 'linux');
    const faults = schedule(
      laptop,
      'at: 1, fault: partition, from: clients, to: n1, for: 1',
      'at: 4, fault: reset, from: clients, to: n1, for: 1',
    );
    const run = await laptop.pass(`test my-server.ts --on docker --rate 50 -t 6 --recovery 3 ${faults}`);
    expect(effective(run)).toEqual(['partition', 'reset']);
  });

  it.runIf(EXHAUSTIVE)('a broken tunnel is not blamed on the system', async () => {
    const laptop = laptopWith('test/fixtures/http-kv', 'linux');
    const control = laptop.start('test my-server.ts --on docker --rate 10 -t 120');
    await expect.poll(() => historyText(laptop.user), WAIT).toContain('"ok"');
    const relay = (await leftovers(laptop)).find((name) => name.endsWith('.relay'))!;
    await (await connectEngine()).getContainer(relay).kill();
    const { exitCode, all } = await control;
    expect(all).toContain('the tunnel to the containers is gone');
    expect(exitCode, all).toBeGreaterThan(1);
    expect(await leftovers(laptop)).toEqual([]);
  });

  it.each(EXHAUSTIVE ? ['heal', 'the watchdog'] : ['heal'])(
    '%s cleans up after a killed run',
    async (who) => {
      const laptop = laptopWith('test/fixtures/http-kv', 'darwin');
      const control = laptop.start('test my-server.ts --on docker --rate 10 -t 120');
      await expect.poll(() => historyText(laptop.user), WAIT).toContain('"ok"');
      expect((await laptop.start('heal')).all).toContain('left alone');
      expect((await leftovers(laptop)).join()).toContain('relay');
      const killed = who === 'heal' ? treeOf([control.pid!]).reverse() : [control.pid!];
      for (const pid of killed) process.kill(pid, 'SIGKILL');
      await control;
      if (who === 'heal') expect((await laptop.start('heal')).all).toContain('left behind');
      await expect.poll(() => leftovers(laptop), WAIT).toEqual([]);
    },
  );
});

const DURABLE = `
import { appendFileSync, readFileSync } from 'node:fs';
function durable() {
  const lines = readFileSync('log', { encoding: 'utf8', flag: 'a+' }).split('\\n').slice(0, -1);
  const map = new Map(lines.map((line) => JSON.parse(line)));
  const set = (key, value) => (appendFileSync('log', JSON.stringify([key, value]) + '\\n'), map.set(key, value));
  return { get: (key) => map.get(key), set };
}
`;

describe.skipIf(NO_LAPTOP)(titled('local processes without /proc', NO_LAPTOP), () => {
  it('raft is killed and paused', async () => {
    const laptop = new Laptop('darwin');
    const faults = schedule(
      laptop,
      'at: 0.5, fault: pause, on: [n1], for: 1',
      'at: 1, fault: kill, on: [n2], for: 0.5',
    );
    // No fault comes unless a leader is elected within the time limit.
    const run = await laptop.pass(`test raft --on local --nodes 3 --rate 100 -t 6 --recovery 4 ${faults}`);
    expect(effective(run)).toEqual(['kill', 'pause']);
  });

  it('Maelstrom nodes are killed and paused', async () => {
    const laptop = laptopWith('examples/maelstrom/js', 'darwin');
    const faults = schedule(
      laptop,
      'at: 0.5, fault: pause, on: [n0], for: 0.5',
      'at: 1, fault: kill, on: [n1], for: 0.5',
    );
    const load = '--node-count 2 --time-limit 2 --rate 50 --init-timeout 60 --recovery 2';
    const run = await laptop.pass(
      `maelstrom test -w echo --bin echo.mjs --on local --runs runs ${load} ${faults}`,
    );
    expect(effective(run)).toEqual(['kill', 'pause']);
  });

  it('a server with more nodes than loopback addresses is rejected with the command that adds them', async () => {
    const laptop = laptopWith('test/fixtures/http-kv', 'darwin', ['127.0.0.2']);
    const { exitCode, all } = await laptop.start('test my-server.ts --on local --nodes 4');
    expect(all).toContain(
      '"for i in 3 4; do sudo ifconfig lo0 alias 127.0.0.$i up; done", or use --on docker',
    );
    expect(exitCode).toBe(254);
  });

  it("a pause stops a server's orphans, and the watchdog kills them", async () => {
    const laptop = laptopWith('test/fixtures/http-kv', 'darwin');
    // One orphan has only the node's process group, and the other only its environment.
    const script = `(env -i sleep 600 & echo $! >grouped.pid); (setsid sleep 600 & echo $! >marked.pid); exec "$@"`;
    const target = laptop.user
      .read('my-server.ts')
      .replace("run: ['node'", () => `run: ['sh', '-c', ${JSON.stringify(script)}, 'sh', 'node'`);
    laptop.user.write('my-server.ts', target);
    const faults = schedule(laptop, 'at: 0.2, fault: pause, on: [n1], for: 100');
    const control = laptop.start(`test my-server.ts --on local --rate 10 -t 120 ${faults}`);
    try {
      await expect.poll(() => historyText(laptop.user), WAIT).toContain('pause');
      const data = path.join(laptop.user.dir, 'runs', laptop.user.runs()[0]!, 'data', 'n1');
      const files = readdirSync(data).filter((name) => name.endsWith('.pid'));
      const orphans = files.map((name) => refOf(Number(readFileSync(path.join(data, name), 'utf8')))!);
      await expect.poll(() => orphans.map(({ pid }) => stateOf(pid)), WAIT).toEqual(['T', 'T']);
      control.kill('SIGKILL');
      await expect.poll(() => orphans.filter(isAlive), WAIT).toEqual([]);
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
