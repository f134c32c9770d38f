/** Runs in containers, from a control node that reaches only the engine's socket. */
import { describe, expect, it } from 'vitest';
import { connectEngine } from '../../src/deployments/docker/engine.ts';
import { DIRECTORY_LABEL } from '../../src/deployments/docker/labels.ts';
import { findMade } from '../../src/deployments/docker/removal.ts';
import { treeOf } from '../../src/deployments/linux/process-tree.ts';
import { buildRedisImage, CAN_RUN, historyText, RUN_MS_MAX } from '../compose/compose-user.ts';
import { titled } from '../titled.ts';
import { LONG_BOUND, succeedsAfter } from './gates.ts';
import { effective, Laptop, NO_LAPTOP } from './laptop.ts';

const isRemote = /^(tcp|ssh):/.test(process.env.DOCKER_HOST ?? '');
const noEngine = NO_LAPTOP ?? (CAN_RUN && !isRemote ? undefined : 'needs an engine on a socket, and Compose');
const TUNNEL = 'clients use a tunnel through the engine';

async function leftovers({ home }: Laptop): Promise<string[]> {
  const made = await findMade(await connectEngine());
  return made.filter(({ labels }) => labels[DIRECTORY_LABEL]?.startsWith(home)).map(({ name }) => name);
}

describe.skipIf(noEngine)(titled('containers from a laptop', noEngine), { timeout: RUN_MS_MAX }, () => {
  it('raft passes under partitions and kills, and its logs and files come back', async () => {
    const laptop = new Laptop('darwin');
    const faults = laptop.schedule(
      ['at: 0.1, fault: partition, on: [n1], for: 0.3', 'at: 0.2, fault: kill, on: [n2], for: 0.1'],
      { after: 'start-partition', match: /"ok"/, times: 10, isNew: true },
      succeedsAfter('stop-partition', 'cas'),
    );
    // No fault comes unless a leader is elected within the time limit.
    const load = `--rate 50 -t 8 --recovery 1 ${LONG_BOUND}`;
    const run = await laptop.pass(`test raft --on docker --nodes 3 ${load} ${faults}`);
    expect(run.output).toContain(TUNNEL);
    expect(effective(run)).toEqual(['kill', 'partition']);
    expect(run.read('logs', 'n2.log')).not.toBe('');
    expect(run.read('data', 'n2.tar.gz')).not.toBe('');
    expect(await leftovers(laptop)).toEqual([]);
  });

  it.each(['target.ts', 'compose.yaml'])(
    'the Compose example passes under partitions and kills: %s',
    async (file) => {
      await buildRedisImage();
      const laptop = new Laptop('darwin').with('examples/compose');
      const faults = laptop.schedule([
        'at: 1, fault: partition, on: [redis], for: 2',
        'at: 3, fault: kill, on: [api, worker], for: 1',
      ]);
      const hasClients = file === 'target.ts';
      const load = hasClients
        ? `--rate 30 --op-timeout 20 ${LONG_BOUND}`
        : '-w test-commands --concurrency 2';
      const run = await laptop.pass(`test ${file} -t 5 --recovery 3 ${faults} ${load}`);
      expect(run.output.includes(TUNNEL)).toBe(hasClients);
      expect(effective(run)).toEqual(['kill', 'partition']);
      expect(run.read('logs', 'api.log')).toContain('listening on port 8080');
      expect(run.read('logs', 'worker.log')).toContain('the worker ships several orders at once');
      expect(await leftovers(laptop)).toEqual([]);
    },
  );

  it.each([
    ['my-server.ts', 'linux'],
    ['my-server-python.ts', 'darwin'],
  ])(
    "a user's server gets its files, and refuses connections while it is down: %s from %s",
    async (file, platform) => {
      const laptop = new Laptop(platform as 'linux').with('test/fixtures/http-kv');
      // The server has no disk, so a restart would lose its registers.
      laptop.user.write(
        'server.mjs',
        laptop.user.read('server.mjs').replace('new Map()', 'durable()') + DURABLE,
      );
      const faults = laptop.schedule(
        ['at: 0.1, fault: kill, on: [n1], for: 0.1'],
        { after: 'kill', match: /connection-refused/ },
        succeedsAfter('start', 'read'),
        succeedsAfter('start', 'cas'),
      );
      const run = await laptop.pass(
        `test ${file} --on docker --rate 50 -t 3 --recovery 1 ${LONG_BOUND} ${faults}`,
      );
      expect(run.output).toContain(TUNNEL);
      const refused = run.history.findLastIndex(
        ({ type, error }) => type === 'fail' && error === 'connection-refused',
      );
      expect(refused).toBeGreaterThan(0);
      expect(run.history.slice(refused).some(({ type, f }) => type === 'ok' && f === 'read')).toBe(true);
      expect(await leftovers(laptop)).toEqual([]);
    },
  );

  it('clients of Redis Cluster follow the addresses that it advertises', async () => {
    const run = await new Laptop('linux').pass('test redis-cluster --on docker --rate 50 -t 3 --recovery 0');
    expect(run.output).toContain(TUNNEL);
    expect(run.counts).toMatchObject({ info: 0 });
    // Process 3 starts at n4, a replica, which redirects every request.
    const served = run.history.filter(({ process, type }) => process === 3 && type === 'ok');
    expect(served.length).toBeGreaterThan(0);
    expect(served.map(({ node }) => node)).not.toContain('n4');
  });

  it('faults between clients and nodes reach the tunnelled connections', async () => {
    const laptop = new Laptop('linux').with('test/fixtures/http-kv');
    const faults = laptop.schedule([
      'at: 1, fault: partition, from: clients, to: n1, for: 1',
      'at: 4, fault: reset, from: clients, to: n1, for: 1',
    ]);
    const run = await laptop.pass(`test my-server.ts --on docker --rate 50 -t 6 --recovery 3 ${faults}`);
    expect(effective(run)).toEqual(['partition', 'reset']);
  });

  it('a broken tunnel is not blamed on the system', async () => {
    const laptop = new Laptop('linux').with('test/fixtures/http-kv');
    const control = laptop.start('test my-server.ts --on docker --rate 10 -t 120');
    await expect.poll(() => historyText(laptop.user)).toContain('"ok"');
    const relay = (await leftovers(laptop)).find((name) => name.endsWith('.relay'))!;
    await (await connectEngine()).getContainer(relay).kill();
    const { exitCode, all } = await control;
    expect(all).toContain('the tunnel to the containers is gone');
    expect(exitCode, all).toBeGreaterThan(1);
    expect(await leftovers(laptop)).toEqual([]);
  });

  it.each(['heal', 'the watchdog'])('%s cleans up after a killed run', async (who) => {
    const laptop = new Laptop('darwin').with('test/fixtures/http-kv');
    const control = laptop.start('test my-server.ts --on docker --rate 10 -t 120');
    await expect.poll(() => historyText(laptop.user)).toContain('"ok"');
    expect((await laptop.start('heal')).all).toContain('left alone');
    expect((await leftovers(laptop)).join()).toContain('relay');
    const killed = who === 'heal' ? treeOf([control.pid!]).reverse() : [control.pid!];
    for (const pid of killed) process.kill(pid, 'SIGKILL');
    await control;
    if (who === 'heal') expect((await laptop.start('heal')).all).toContain('left behind');
    await expect.poll(() => leftovers(laptop)).toEqual([]);
  });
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
