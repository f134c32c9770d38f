/**
 * The conformance suite for deployments of real processes: each fault has exactly its stated effect, gives
 * evidence, and heals. All deployments share it, so that a scenario means the same everywhere.
 */
import { afterAll, describe, expect, test } from 'vitest';
import { CLIENTS } from '../../src/core/cluster.ts';
import type { Deployment } from '../../src/deployments/deployment.ts';
import { type Capability, FaultlineError } from '../../src/index.ts';
import { EXHAUSTIVE } from '../tiers.ts';
import { EchoCluster, NODES, until } from './echo-cluster.ts';

/** Faults whose prerequisites a machine may lack, by error code. */
const BEYOND_MACHINES: Readonly<Record<string, readonly Capability[]>> = {
  'no-disk-image': ['disk.full', 'disk.slow', 'disk.power-failure'],
  'no-cgroup': ['resource.cpu', 'resource.memory'],
  'no-faketime': ['clock.skew'],
};

interface Started {
  readonly echo: EchoCluster;
  readonly needs: readonly Capability[];
  /** Why this machine prevents each of the deployment's other faults. */
  readonly obstacles: Map<Capability, string>;
}

/** A cluster prepared for every fault that is possible here; the others are reported. */
async function start(
  deployment: Deployment,
  needs = deployment.capabilities.filter((each) => each !== 'process.upgrade'),
): Promise<Started> {
  try {
    return { echo: await EchoCluster.start(deployment, needs), needs, obstacles: new Map() };
  } catch (error) {
    const beyond = error instanceof FaultlineError ? BEYOND_MACHINES[error.code] : undefined;
    const left = needs.filter((need) => !beyond?.includes(need));
    if (left.length === needs.length) throw error;
    const started = await start(deployment, left);
    for (const need of needs) if (!left.includes(need)) started.obstacles.set(need, (error as Error).message);
    return started;
  }
}

/** Defines the tests, and reports if the deployment is unavailable. */
export async function conformance(deployment: Deployment): Promise<void> {
  const { available, reason } = await deployment.available();
  if (!available) {
    console.log(`the deployment "${deployment.name}" cannot run here: NOT TESTED (${reason})`);
    test.skip(`deployment ${deployment.name}: NOT TESTED, ${reason}`, () => {});
    return;
  }
  const { echo, needs, obstacles } = await start(deployment);
  /** Defines no test for a fault that the deployment never has, and skips one that this machine prevents. */
  const testWith = (capability: Capability) => (name: string, body: () => Promise<void>) => {
    // Hosts run the same agent as namespaces and containers, so in CI they get only the basic faults.
    if (!EXHAUSTIVE && deployment.name === 'ssh') return;
    if (needs.includes(capability)) test(name, body);
    else if (obstacles.has(capability)) test.skip(`${name}: NOT TESTED, ${obstacles.get(capability)}`, body);
  };
  // In CI, containers and hosts get fewer cases of each fault family than local processes and namespaces.
  const runsEveryCase = EXHAUSTIVE || ['local', 'netns'].includes(deployment.name);
  afterAll(() => echo.close());

  describe(`deployment ${deployment.name}`, () => {
    test('nodes respond, and reach each other', async () => {
      for (const [to, from] of [
        ['n1', 'n2'],
        ['n2', 'n3'],
        ['n3', 'n1'],
      ] as const)
        await echo.hears(to, from);
    });

    test('a partition blocks only its pair of nodes, until it is healed', async () => {
      const net = echo.cluster.faults.net!;
      await net.cut([
        { from: 'n1', to: 'n2' },
        { from: 'n2', to: 'n1' },
      ]);
      expect(await echo.isDeaf('n2', 'n1')).toBe(true);
      expect(await echo.isDeaf('n1', 'n2')).toBe(true);
      expect((await net.heal!()).count).toBeGreaterThan(0);
      await echo.hears('n2', 'n1');
      await echo.hears('n1', 'n2');
    });

    if (runsEveryCase)
      test('a one-way partition does not block the other direction', async () => {
        const net = echo.cluster.faults.net!;
        await net.cut([{ from: 'n1', to: 'n2' }]);
        expect(await echo.isDeaf('n2', 'n1')).toBe(true);
        await echo.hears('n1', 'n2');
        await net.mend();
        await echo.hears('n2', 'n1');
      });

    testWith('net.shape')('a delayed link is slower, others are not', async () => {
      const net = echo.cluster.faults.net!;
      const delayMs = 300;
      const { evidence } = await net.shape!([{ from: 'n1', to: 'n2' }], { delayMs });
      expect(evidence).toMatchObject({ links: 1, via: expect.stringMatching(/^(netem|proxy)$/) });
      expect(await echo.travelMs('n2', 'n1')).toBeGreaterThanOrEqual(delayMs);
      // Once is enough: a busy machine can make any link look slow, but none fast.
      await until(async () => (await echo.travelMs('n3', 'n1')) < delayMs);
      await until(async () => (await echo.travelMs('n1', 'n2')) < delayMs);
      expect((await net.unshape!()).evidence).toMatchObject({ delayed: expect.toSatisfy((n) => n > 0) });
      await until(async () => (await echo.travelMs('n2', 'n1')) < delayMs);
    });

    if (runsEveryCase)
      testWith('net.shape')('a lossy link drops messages, others do not', async () => {
        const net = echo.cluster.faults.net!;
        await net.shape!([{ from: 'n1', to: 'n2' }], { lossRatio: 1 });
        expect(await echo.isDeaf('n2', 'n1')).toBe(true);
        await echo.hears('n1', 'n2');
        expect((await net.unshape!()).evidence).toMatchObject({ lost: expect.toSatisfy((n) => n > 0) });
        await echo.hears('n2', 'n1');
        expect((await net.unshape!()).count).toBe(0);
      });

    if (runsEveryCase)
      testWith('net.shape')('a duplicating link delivers messages twice, others once', async () => {
        const net = echo.cluster.faults.net!;
        await net.shape!([{ from: 'n1', to: 'n2' }], { duplicateRatio: 1 });
        const [before, other] = [await echo.told('n2', 'n1'), await echo.told('n3', 'n1')];
        let sent = 0;
        await until(async () => {
          await echo.ask('n1', 'add');
          sent++;
          return (await echo.told('n2', 'n1')) - before > sent;
        });
        expect((await echo.told('n3', 'n1')) - other).toBeLessThanOrEqual(sent);
        expect((await net.unshape!()).evidence).toMatchObject({ doubled: expect.toSatisfy((n) => n > 0) });
      });

    testWith('net.reset')('nodes reconnect after their connections are reset', async () => {
      await echo.hears('n2', 'n1');
      const { count } = await echo.cluster.faults.connections!.reset([{ from: 'n1', to: 'n2' }]);
      expect(count).toBeGreaterThan(0);
      await echo.hears('n2', 'n1');
    });

    if (runsEveryCase)
      testWith('net.drop')('nodes reconnect after their connections were dropped', async () => {
        const connections = echo.cluster.faults.connections!;
        await echo.hears('n2', 'n1');
        expect((await connections.drop([{ from: 'n1', to: 'n2' }])).count).toBeGreaterThan(0);
        expect(await echo.isDeaf('n2', 'n1')).toBe(true);
        await connections.stopDrops();
        await echo.hears('n2', 'n1');
      });

    testWith('net.clients')('the clients of one node can be delayed, and cut off', async () => {
      const net = echo.cluster.faults.net!;
      const delayMs = 200;
      await net.shape!([{ from: 'n1', to: CLIENTS }], { delayMs });
      const startMs = performance.now();
      await echo.ask('n1');
      expect(performance.now() - startMs).toBeGreaterThanOrEqual(delayMs);
      expect((await net.unshape!()).count).toBeGreaterThan(0);
      await net.cut([{ from: CLIENTS, to: 'n1' }]);
      let isAnswered = false;
      const answer = echo.ask('n1').then(() => {
        isAnswered = true;
      });
      await echo.hears('n3', 'n2');
      expect(isAnswered).toBe(false);
      expect((await net.heal!()).count).toBeGreaterThan(0);
      await answer;
    });

    test('a killed node is down, and restarts with its synced data', async () => {
      const { faults, view } = echo.cluster;
      const { count } = await echo.ask('n1', 'add');
      const effect = await faults.process!.kill(['n1']);
      expect(effect).toMatchObject({ count: 1, evidence: { killed: ['n1'] } });
      expect(view.nodes[0]!.state).toBe('down');
      await faults.process!.start(['n1']);
      expect((await echo.ask('n1')).count).toBe(count);
      expect(view.nodes[0]!.state).toBe('up');
    });

    test('a wiped node has an empty disk; a running node is not wiped', async () => {
      const { process } = echo.cluster.faults;
      const { count } = await echo.ask('n2', 'add');
      await echo.ask('n1', 'add');
      await process!.kill(['n1']);
      const effect = await process!.wipe(['n1', 'n2']);
      expect(effect).toMatchObject({ count: expect.toSatisfy((n) => n > 0), evidence: { wiped: ['n1'] } });
      await process!.start(['n1']);
      expect((await echo.ask('n1')).count).toBe(0);
      expect((await echo.ask('n2')).count).toBe(count);
    });

    testWith('process.pause')('a paused node does not respond until it is resumed', async () => {
      const { faults } = echo.cluster;
      expect((await faults.process!.pause!(['n1'])).count).toBe(1);
      let isAnswered = false;
      const answer = echo.ask('n1').then(() => {
        isAnswered = true;
      });
      await echo.ask('n2');
      expect(isAnswered).toBe(false);
      await faults.process!.resume!(['n1']);
      await answer;
    });

    testWith('clock.skew')('a clock bump changes the wall clock, but not the monotonic clock', async () => {
      const clock = echo.cluster.faults.clock!;
      const hourMs = 3_600_000;
      const before = await echo.ask('n1');
      const effect = await clock.bump(['n1'], hourMs);
      expect(effect).toMatchObject({ count: 1, evidence: { offsetsMs: { n1: hourMs } } });
      const after = await echo.ask('n1');
      const passedMs = after.monotonicMs - before.monotonicMs;
      expect(passedMs).toBeLessThan(hourMs / 2);
      expect(after.nowMs - before.nowMs - passedMs).toBeCloseTo(hourMs, -2);
      expect((await echo.ask('n2')).nowMs - Date.now()).toBeLessThan(hourMs / 2);
      await echo.cluster.faults.process!.kill(['n1']);
      await echo.cluster.faults.process!.start(['n1']);
      expect((await echo.ask('n1')).nowMs - Date.now()).toBeGreaterThan(hourMs / 2);
      await clock.reset();
      expect(Math.abs((await echo.ask('n1')).nowMs - Date.now())).toBeLessThan(hourMs / 2);
    });

    if (runsEveryCase)
      testWith('clock.skew')('a clock drifts, and strobes', async () => {
        const clock = echo.cluster.faults.clock!;
        await clock.drift(['n2'], 9);
        const start = await echo.ask('n2');
        await until(async () => {
          const { nowMs, monotonicMs } = await echo.ask('n2');
          return nowMs - start.nowMs - (monotonicMs - start.monotonicMs) > 1000;
        });
        expect((await clock.reset()).count).toBe(1);
        expect((await clock.bump(['n2'], 1)).count).toBe(1);
        const dayMs = 86_400_000;
        expect((await clock.strobe(['n3'], { offsetMs: -dayMs, periodMs: 20 })).count).toBe(1);
        const isBehind = async () => (await echo.ask('n3')).nowMs < Date.now() - dayMs / 2;
        await until(async () => !(await isBehind()));
        await until(isBehind);
        await clock.reset();
        expect(await isBehind()).toBe(false);
      });

    testWith('disk.power-failure')('a power failure loses only unsynced data', async () => {
      const { faults, view } = echo.cluster;
      const synced = await Promise.all(NODES.map((node) => echo.ask(node, 'add')));
      await echo.ask('n1', 'scribble');
      await echo.ask('n2', 'scribble');
      const effect = await faults.disk!.cutPower!(['n1', 'n2']);
      expect(effect).toMatchObject({ count: 2, evidence: { cut: ['n1', 'n2'], unsyncedBytesLost: 2 } });
      expect(view.nodes.map(({ state }) => state)).toEqual(['down', 'down', 'up']);
      await faults.process!.start(NODES);
      for (const [i, node] of NODES.entries()) expect((await echo.ask(node)).count).toBe(synced[i]!.count);
    });

    testWith('disk.full')('a full disk rejects writes until it is healed', async () => {
      const disk = echo.cluster.faults.disk!;
      expect((await disk.fill!(['n1'])).count).toBe(1);
      expect((await echo.ask('n1', 'save')).error).toBe('ENOSPC');
      expect((await echo.ask('n2', 'save')).error).toBe(null);
      await disk.free!(['n1']);
      expect((await echo.ask('n1', 'save')).error).toBe(null);
    });

    testWith('disk.slow')('a slow disk delays syncs until it is healed', async () => {
      const disk = echo.cluster.faults.disk!;
      const stallMs = 1000;
      const addMs = async () => {
        const startMs = performance.now();
        await echo.ask('n1', 'add');
        return performance.now() - startMs;
      };
      const { count, evidence } = await disk.slow!(['n1'], stallMs);
      expect(count, JSON.stringify(evidence)).toBe(1);
      await until(async () => (await addMs()) > stallMs / 2);
      await disk.unslow!(['n1']);
      await until(async () => (await addMs()) < stallMs / 2);
    });

    testWith('resource.cpu')('only a node with a CPU quota is throttled', async () => {
      const resources = echo.cluster.faults.resources!;
      await resources.throttle(['n1'], 0.01);
      for (let i = 0; i < 10; i++) await Promise.all([echo.ask('n1', 'add'), echo.ask('n2', 'add')]);
      expect((await resources.unthrottle(['n2'])).count).toBe(0);
      expect((await resources.unthrottle(['n1'])).count).toBeGreaterThan(0);
    });

    testWith('disk.corrupt')('corrupted files of a stopped node can be repaired', async () => {
      const { faults } = echo.cluster;
      await echo.ask('n1', 'publish');
      const { count } = await echo.ask('n1');
      expect((await faults.disk!.corrupt!(['n1'], 'flip')).count).toBe(0);
      await faults.process!.kill(['n1']);
      const missed = await faults.disk!.corrupt!(['n1'], 'flip', '*.blk');
      expect(missed.evidence.reason).toMatch(/no file matches .*saved/);
      const effect = await faults.disk!.corrupt!(['n1'], 'flip', 'sav*');
      expect(effect.count).toBeGreaterThan(0);
      expect(effect.evidence).toMatchObject({ damaged: { n1: { file: 'saved' } } });
      const { evidence } = await faults.disk!.repair!(['n1']);
      expect(evidence).toMatchObject({ repaired: { n1: ['saved'] } });
      await faults.process!.start(['n1']);
      expect((await echo.ask('n1')).count).toBe(count);
    });

    test('heal removes every fault, whichever nemesis injected it', async () => {
      const { faults, view } = echo.cluster;
      await faults.net!.cut([{ from: 'n3', to: 'n1' }]);
      await faults.net!.shape?.([{ from: 'n1', to: 'n3' }], { lossRatio: 1 });
      await faults.process!.kill(['n2']);
      await faults.process!.pause!(['n3']);
      await echo.cluster.heal();
      expect(view.nodes.map(({ state }) => state)).toEqual(NODES.map(() => 'up'));
      await echo.hears('n1', 'n3');
      await echo.hears('n3', 'n1');
      expect(echo.cluster.exits).toEqual([]);
    });
  });
}
