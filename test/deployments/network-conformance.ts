/** What an unmodified server observes under each network fault. All real deployments share these tests. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { CLIENTS } from '../../src/core/cluster.ts';
import type { Deployment } from '../../src/deployments/deployment.ts';
import { LINK_CAPABILITIES } from '../../src/deployments/linux/links/protocol.ts';
import { LEASE_MS } from '../../src/deployments/linux/protocol.ts';
import { EXHAUSTIVE, sample } from '../tiers.ts';
import { NODES, until } from './echo-cluster.ts';
import { eventsOf, OTHER_PORT, PORT, ProbeCluster } from './probe-cluster.ts';

const DELAY_MS = 500;
const N1_TO_N2 = [{ from: 'n1', to: 'n2' }];

/** A busy machine can make any link look slow, but none fast. So the upper bound has to hold only once. */
async function expectMs(measure: () => Promise<number>, expectedMs: number): Promise<void> {
  await until(async () => {
    const ms = await measure();
    expect(ms).toBeGreaterThanOrEqual(expectedMs);
    return ms <= Math.max(expectedMs * 1.1, DELAY_MS / 5);
  });
}

export async function networkConformance(
  deployment: Deployment,
  obstacle?: string,
  isIntercepted = false,
): Promise<void> {
  const reason = obstacle ?? (await deployment.available()).reason;
  if (reason !== undefined) {
    test.skip(`network faults of servers on ${deployment.name}: NOT TESTED, ${reason}`, () => {});
    return;
  }
  const needs = deployment.serverCapabilities!.filter(
    (each) => /^net\.|kill|power/.test(each) && (isIntercepted || !LINK_CAPABILITIES.includes(each)),
  );
  // In CI, only netns runs further cases of each fault family, and the test that outlasts the lease.
  const runsEveryCase = EXHAUSTIVE || deployment.name === 'netns';

  describe(`network faults of servers on ${deployment.name}${isIntercepted ? ', intercepted' : ''}`, () => {
    let probes: ProbeCluster;
    let faults: Required<ProbeCluster['cluster']['faults']>;
    beforeAll(async () => {
      probes = await ProbeCluster.start(deployment, needs);
      faults = probes.cluster.faults;
    }, 600_000);
    afterAll(() => probes?.cluster.close());
    afterEach(async () => {
      await probes.cluster.heal();
      await faults.connections.reset(NODES.flatMap((from) => NODES.map((to) => ({ from, to }))));
    });

    test('a delay hits old and new connections of its link, which keep their addresses', async () => {
      const [old, other] = [await probes.open('n1', 'n2'), await probes.open('n1', 'n3')];
      const { evidence } = await faults.net.shape(N1_TO_N2, { delayMs: DELAY_MS });
      expect(evidence).toEqual({ links: 1, via: expect.stringMatching(/^(netem|nfqueue)$/) });
      await expectMs(old.echoMs, DELAY_MS);
      await expectMs(other.echoMs, 0);
      const fresh = await probes.open('n2', 'n1');
      expect(fresh.seenAs).toBe(probes.hosts.n2);
      await expectMs(fresh.echoMs, DELAY_MS);
      expect(await probes.ask('n1', 'open', 'refused', probes.hosts.n2, 7103)).toBe('ECONNREFUSED');
      expect((await faults.net.unshape()).evidence.delayed).toBeGreaterThan(0);
      await expectMs(old.echoMs, 0);
      expect((await faults.net.unshape()).count).toBe(0);
    });

    if (EXHAUSTIVE)
      test('a delay can be limited to a port, and to the clients', async () => {
        const [slow, fast] = [await probes.open('n1', 'n2'), await probes.open('n1', 'n2', OTHER_PORT)];
        const [client, peer] = [await probes.openClient('n3'), await probes.open('n1', 'n3')];
        const links = [
          { from: 'n1', to: 'n2', port: PORT },
          { from: CLIENTS, to: 'n3', port: PORT },
          { from: 'n3', to: CLIENTS, port: PORT },
        ];
        await faults.net.shape(links, { delayMs: DELAY_MS });
        await Promise.all([expectMs(slow.echoMs, DELAY_MS), expectMs(client.echoMs, 2 * DELAY_MS)]);
        await Promise.all([expectMs(fast.echoMs, 0), expectMs(peer.echoMs, 0)]);
        client.close();
      });

    if (runsEveryCase)
      test('jitter varies the delay, and a bandwidth limit slows a transfer down', async () => {
        const connection = await probes.open('n1', 'n2');
        await faults.net.shape(N1_TO_N2, { jitterMs: 100 });
        await until(async () => (await connection.echoMs()) > 60);
        await until(async () => (await connection.echoMs()) < 40);
        await faults.net.shape(N1_TO_N2, { bytesPerSecond: 400_000 });
        await expectMs(() => connection.echoMs(200_000), 500);
      });

    if (runsEveryCase)
      test('a lossy link loses packets, and TCP recovers', async () => {
        const [lossy, other] = [await probes.open('n1', 'n2'), await probes.open('n3', 'n2')];
        await faults.net.shape(N1_TO_N2, { lossRatio: 1 });
        await lossy.send('late');
        await other.echoMs();
        expect(await lossy.ofAcceptor()).toEqual([]);
        expect((await faults.net.unshape()).evidence.lost).toBeGreaterThan(0);
        expect(await eventsOf(lossy.ofAcceptor)).toEqual(['late']);
      });

    test('a partition can be limited to a port, and to the clients', async () => {
      const cut = [await probes.open('n1', 'n2'), await probes.openClient('n3')];
      const spared = [
        await probes.open('n1', 'n2', OTHER_PORT),
        await probes.open('n1', 'n3'),
        await probes.openClient('n3', OTHER_PORT),
        await probes.openClient('n2'),
      ];
      await faults.net.cut([{ from: 'n1', to: 'n2', port: PORT }]);
      await faults.net.cut([{ from: CLIENTS, to: 'n3', port: PORT }]);
      for (const each of cut) await each.send('late');
      for (const each of spared) await each.echoMs();
      for (const each of cut) expect(await each.ofAcceptor()).toEqual([]);
      expect((await faults.net.heal()).count).toBeGreaterThanOrEqual(2);
      for (const each of cut) expect(await eventsOf(each.ofAcceptor)).toEqual(['late']);
      for (const each of [...cut, ...spared]) each.close?.();
    });

    test('a node that is cut off from all clients still reaches its peers and its agent', async () => {
      const [peer, client] = [await probes.open('n1', 'n2'), await probes.openClient('n2')];
      await faults.net.cut([
        { from: CLIENTS, to: 'n2' },
        { from: 'n2', to: CLIENTS },
      ]);
      await client.send('late');
      await peer.echoMs();
      expect((await faults.net.heal()).count).toBeGreaterThan(0);
      expect(await eventsOf(client.ofAcceptor)).toEqual(['late']);
      client.close();
    });

    test('both ends of an idle connection receive a reset, whichever opened it', async () => {
      const hit = [
        await probes.open('n1', 'n2'),
        await probes.open('n2', 'n1'),
        await probes.openClient('n3'),
      ];
      const spared = [await probes.open('n1', 'n3'), await probes.openClient('n2')];
      const effect = await faults.connections.reset([...N1_TO_N2, { from: CLIENTS, to: 'n3', port: PORT }]);
      expect(effect).toEqual({ count: 3, evidence: { connectionsReset: 3 } });
      for (const { ofOpener, ofAcceptor } of hit)
        expect([await eventsOf(ofOpener), await eventsOf(ofAcceptor)]).toEqual([
          ['ECONNRESET'],
          ['ECONNRESET'],
        ]);
      for (const each of [...spared, await probes.open('n1', 'n2')]) await expectMs(each.echoMs, 0);
      spared[1].close();
    });

    if (EXHAUSTIVE)
      test('a reset ends a busy connection on a slow link', async () => {
        const busy = await probes.open('n1', 'n2');
        await faults.net.shape(N1_TO_N2, { delayMs: 100, bytesPerSecond: 100_000 });
        const transfer = busy.echoMs(50_000_000);
        await expect.poll(busy.bytesArrived).toBeGreaterThan(1000);
        expect((await faults.connections.reset(N1_TO_N2)).count).toBe(1);
        expect(await transfer).toBe('ECONNRESET');
        expect(await eventsOf(busy.ofAcceptor)).toEqual(['ECONNRESET']);
      });

    if (runsEveryCase)
      test('a request is processed, and its connection is reset instead of the response', async () => {
        const hit = [
          await probes.open('n1', 'n2'),
          await probes.open('n2', 'n1'),
          await probes.openClient('n3'),
        ];
        const idle = await probes.open('n1', 'n2');
        await faults.connections.resetResponses([...N1_TO_N2, { from: CLIENTS, to: 'n3', port: PORT }]);
        for (const { send, ofOpener, ofAcceptor } of hit) {
          await send('request');
          expect(await eventsOf(ofOpener)).toEqual(['ECONNRESET']);
          expect(await eventsOf(ofAcceptor, 2)).toEqual(['request', 'ECONNRESET']);
        }
        expect((await probes.open('n1', 'n2')).seenAs).toBe('ECONNRESET');
        expect((await faults.connections.stopResets()).count).toBe(4);
        await expectMs(idle.echoMs, 0);
      });

    test('a dropped connection is silent; afterwards only an end that sends finds out', async () => {
      const [early, late] = [await probes.open('n1', 'n2'), await probes.open('n2', 'n1')];
      const dropped = [early, late, await probes.openClient('n3')];
      const effect = await faults.connections.drop([...N1_TO_N2, { from: CLIENTS, to: 'n3', port: PORT }]);
      expect(effect).toEqual({ count: 3, evidence: { connectionsDropped: 3 } });
      await early.send('lost');
      const fresh = await probes.open('n1', 'n2');
      await expectMs(fresh.echoMs, 0);
      expect([await early.ofOpener(), await early.ofAcceptor()]).toEqual([[], []]);
      await faults.connections.stopDrops();
      for (const { send } of dropped.slice(1)) await send('lost');
      for (const { ofOpener } of dropped) expect(await eventsOf(ofOpener)).toEqual(['ECONNRESET']);
      await expectMs(fresh.echoMs, 0);
      for (const { ofAcceptor } of dropped) expect(await ofAcceptor()).toEqual([]);
    });

    if (runsEveryCase)
      test('faults heal by themselves if the control process stops responding', async () => {
        const [slow, dropped] = [await probes.open('n1', 'n2'), await probes.open('n1', 'n3')];
        await faults.connections.drop([{ from: 'n1', to: 'n3' }]);
        await faults.connections.resetResponses(N1_TO_N2);
        await faults.net.shape(N1_TO_N2, { delayMs: 600_000 });
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LEASE_MS * 1.5);
        await expectMs(slow.echoMs, 0);
        expect(await dropped.echoMs()).toBe('ECONNRESET');
      });

    if (runsEveryCase && needs.includes('net.dns'))
      test('the lookups of one node fail', async () => {
        const resolve = (node, timeoutMs = 30_000) => probes.ask(node, 'resolve', probes.hosts.n3, timeoutMs);
        const codes = { servfail: 'ESERVFAIL', nxdomain: 'ENOTFOUND', timeout: 'ETIMEOUT' };
        for (const [failure, code] of Object.entries(codes)) {
          await faults.dns.fail(['n1'], failure);
          const failed = await (failure === 'timeout' ? resolve('n1', 1000) : resolve('n1'));
          expect([failed, await resolve('n2')]).toEqual([code, '192.0.2.1']);
          expect((await faults.dns.heal(NODES)).count).toBeGreaterThan(0);
          expect(await resolve('n1')).toBe('192.0.2.1');
        }
        expect((await faults.dns.heal(NODES)).count).toBe(0);
      });

    if (deployment.runsComposeFiles)
      test("lookups of services in the engine's resolver fail", async () => {
        const codes = { servfail: 'EAI_AGAIN', nxdomain: 'ENOTFOUND', timeout: 'EAI_AGAIN' };
        for (const [failure, code] of sample(Object.entries(codes), 2)) {
          await faults.dns.fail(['n1'], failure);
          expect(await probes.ask('n1', 'lookup', 'n2')).toBe(code);
          expect((await faults.dns.heal(['n1'])).count).toBeGreaterThan(0);
          expect(await probes.ask('n1', 'lookup', 'n2')).toBe(probes.hosts.n2);
        }
      });

    if (needs.includes('disk.power-failure'))
      test('a node without power sends nothing', async () => {
        const waiting = [await probes.open('n1', 'n2'), await probes.openClient('n2')];
        const [sending, other] = [await probes.open('n1', 'n2'), await probes.open('n1', 'n3')];
        await faults.disk.cutPower(['n2']);
        await sending.send('lost');
        await other.echoMs();
        for (const { ofOpener } of [...waiting, sending]) expect(await ofOpener()).toEqual([]);
        await faults.process.start(['n2']);
        await until(async () => (await probes.open('n1', 'n2')).seenAs === probes.hosts.n1);
        expect(await eventsOf(sending.ofOpener)).toEqual(['ECONNRESET']);
        for (const { ofOpener, send } of waiting) {
          expect(await ofOpener()).toEqual([]);
          await send('lost');
          expect(await eventsOf(ofOpener)).toEqual(['ECONNRESET']);
        }
      });
  });
}
