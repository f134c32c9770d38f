/** What unmodified programs observe on an intercepted link, with and without its faults. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { CLIENTS } from '../../src/core/cluster.ts';
import type { Deployment } from '../../src/deployments/deployment.ts';
import { LEASE_MS } from '../../src/deployments/linux/protocol.ts';
import type { StepFault } from '../../src/index.ts';
import { postgresPacket, redisCommand, STARTUP } from '../../src/protocols/testing/traffic.ts';
import { EXHAUSTIVE } from '../tiers.ts';
import { until } from './echo-cluster.ts';
import { eventsOf, PORT, ProbeCluster } from './probe-cluster.ts';

const [CLOSED_PORT, MANUAL_PORT] = [7103, 7104];
const [INCR, GET] = [redisCommand('INCR', 'a'), redisCommand('GET', 'a')];
/** More than the buffers of both kernels hold. */
const FLOOD_BYTES = 64 * 1024 * 1024;
const FOREVER_MS = 600_000;
const N1_TO_N2 = [{ from: 'n1', to: 'n2' }];

function socketOn(probes: ProbeCluster, node: string, id: number) {
  const seen = () => probes.ask(node, 'seen', id);
  const once = (holds) => until(async () => holds(await seen()), 5).then(seen);
  return {
    id,
    seen,
    call: (...call: string[]) => probes.ask(node, 'call', id, ...call),
    write: (text: string) => probes.ask(node, 'call', id, 'write', text),
    fill: (bytes: number) => probes.ask(node, 'fill', id, bytes),
    received: (bytes: number) => once((now) => now?.bytes >= bytes),
    ended: () => once((now) => now.events.length > 0),
  };
}

async function dial(probes: ProbeCluster, from = 'n1') {
  const id = await probes.ask(from, 'dial', probes.hosts.n2, MANUAL_PORT);
  return { caller: socketOn(probes, from, id), server: socketOn(probes, 'n2', id) };
}

/** A new connection whose server has received the request. */
async function request(probes: ProbeCluster, text = INCR, from = 'n1') {
  const ends = await dial(probes, from);
  await ends.caller.write(text);
  await ends.server.received(text.length);
  return ends;
}

/** No timeout of a test can end a blocked process, so this wait has a limit of its own. */
function blockUntil(holds: () => boolean): void {
  for (let leases = 0; !holds(); leases++) {
    expect(leases).toBeLessThan(20);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LEASE_MS);
  }
}

/** What both programs see as each end in turn half-closes, resets, and sends more than its peer reads. */
async function observations(probes: ProbeCluster): Promise<unknown[]> {
  const all = [await probes.ask('n1', 'dial', probes.hosts.n2, CLOSED_PORT)];
  all.push((await probes.open('n1', 'n2')).seenAs === probes.hosts.n1);
  for (const text of [INCR, '\x16\x03\x01 encrypted'])
    for (const isCallerFirst of [true, false]) {
      const open = async () => {
        const { caller, server } = await request(probes, text);
        return isCallerFirst ? [caller, server] : [server, caller];
      };
      let [first, second] = await open();
      await first.call('end');
      all.push(await second.ended());
      await second.call('end', 'after the half-close');
      all.push(await first.ended());

      [first, second] = await open();
      await first.call('resetAndDestroy');
      all.push(await second.ended());

      [first, second] = await open();
      await second.call('pause');
      await first.fill(FLOOD_BYTES);
      await first.call('end');
      await second.call('end', 'against the flood');
      all.push(await first.ended());
      expect(all.at(-1).isBlocked).toBe(true);
      await second.call('resume');
      all.push(await second.ended());
    }
  return all;
}

export async function linkConformance(deployment: Deployment, obstacle?: string): Promise<void> {
  const reason = obstacle ?? (await deployment.available()).reason;
  if (reason !== undefined) {
    test.skip(`intercepted links on ${deployment.name}: NOT TESTED, ${reason}`, () => {});
    return;
  }

  describe(`intercepted links on ${deployment.name}`, () => {
    let probes: ProbeCluster;
    let faults: Required<ProbeCluster['cluster']['faults']>;
    const arm = (fault: Partial<StepFault>) =>
      faults.steps.arm({ action: 'reset', nodes: ['n1'], step: 'INCR', at: 'reply', ...fault });
    const hitCounts = async () => (await faults.steps.heal()).evidence.byFault.map(({ count }) => count);
    const untilState = (state: string) => until(() => probes.cluster.view.nodes[0].state === state);
    const untilServing = () =>
      until(() =>
        probes.ask('n1', 'seen', 0).then(
          () => true,
          () => false,
        ),
      );
    beforeAll(async () => {
      const needs = [
        'net.steps',
        'net.proxy',
        'net.shape',
        'net.drop',
        'process.kill',
        'process.pause',
      ] as const;
      probes = await ProbeCluster.start(deployment, needs);
      faults = probes.cluster.faults;
    }, 600_000);
    afterAll(() => probes?.cluster.close(), 120_000);
    afterEach(() => probes.cluster.heal());

    test.each([
      [{ action: 'reset' }, '', 'ECONNRESET'],
      [{ action: 'close' }, '$-1\r\n', 'end'],
      [{ action: 'cut', keepRatio: 0.5 }, '$-1\r\n:123', 'end'],
    ])('%j at the second reply of a pipeline delivers %j, and then %s', async (fault, text, event) => {
      await arm(fault);
      const { caller, server } = await request(probes, GET + INCR);
      await server.write('$-1\r\n:12345\r\n');
      await caller.ended();
      expect((await server.ended()).events).toEqual(['ECONNRESET']);
      expect(await caller.seen()).toMatchObject({ text, events: [event] });
      expect(await hitCounts()).toEqual([1]);
    });

    test.each([
      ['reset', 'ECONNRESET'],
      ['close', 'end'],
    ])('a %s at a request loses it, and can end the pool', async (action, event) => {
      const [{ caller, server }, idle] = [await request(probes, GET), await request(probes, GET)];
      await arm({ action, at: 'request', endsPool: true });
      await caller.write(INCR);
      expect(await server.ended()).toMatchObject({ text: GET, events: ['ECONNRESET'] });
      for (const each of [caller, idle.caller]) expect((await each.ended()).events).toEqual([event]);
    });

    test('a held request arrives after its caller has given up, and other connections serve', async () => {
      await arm({ action: 'hold', at: 'request', durationMs: FOREVER_MS });
      const { caller, server } = await request(probes, GET);
      await caller.call('end', INCR);
      await request(probes);
      expect(await server.seen()).toMatchObject({ text: GET, events: [] });
      await faults.steps.heal();
      expect(await server.ended()).toMatchObject({ text: GET + INCR, events: ['end'] });
    });

    test('a held reply is lost if its connection is dropped', async () => {
      await arm({ action: 'hold', durationMs: FOREVER_MS });
      const { caller, server } = await request(probes);
      await server.write(':1\r\n');
      await faults.connections.drop(N1_TO_N2);
      expect(await hitCounts()).toEqual([1]);
      await faults.connections.stopDrops();
      await caller.write(GET);
      expect(await caller.ended()).toMatchObject({ text: '', events: ['ECONNRESET'] });
    });

    test('the agent decodes SQL, and lists its steps without values', async () => {
      await request(probes, STARTUP + postgresPacket('Q', 'UPDATE t SET n = 7\0'));
      const sql = () => probes.cluster.view.steps.filter(({ protocol }) => protocol === 'postgres');
      await until(() => sql().length > 0);
      expect(sql()).toMatchObject([{ node: 'n1', name: 'UPDATE t SET n = ?', isFromClient: false }]);
    });

    test('several nodes share the count of one fault', async () => {
      await arm({ nodes: ['n1', 'n3'] });
      const [hit, spared] = [await request(probes), await request(probes, INCR, 'n3')];
      await hit.server.write(':1\r\n');
      await hit.caller.ended();
      await spared.server.write(':2\r\n');
      expect((await spared.caller.received(4)).events).toEqual([]);
      expect(await hitCounts()).toEqual([1]);
    });

    test('a fault of the recovery hits only a connection that replaces a lost one', async () => {
      const old = await request(probes);
      await arm({ step: '*', phase: 'recovery' });
      await old.server.call('end', ':1\r\n');
      expect(await old.caller.ended()).toMatchObject({ text: ':1\r\n', events: ['end'] });
      const fresh = await request(probes);
      await fresh.server.write(':2\r\n');
      expect(await fresh.caller.ended()).toMatchObject({ text: '', events: ['ECONNRESET'] });
    });

    test('unknown traffic passes unless a fault names it, and the run says so', async () => {
      await arm({ action: 'cut', step: '*' });
      const { echoMs } = await probes.open('n1', 'n3');
      await until(() => probes.notes.some((note) => note.includes(`n1 to n3 (port ${PORT}) is encrypted`)));
      expect(probes.cluster.undecodedLinks).toContainEqual({ from: 'n1', to: 'n3', port: PORT });
      expect(probes.cluster.view.steps.map(({ name }) => name)).not.toContain('data');
      await arm({ step: 'data' });
      expect(await echoMs()).toBe('ECONNRESET');
      expect((await faults.steps.heal()).evidence.byFault).toMatchObject([
        { count: 0 },
        { count: 1, evidence: { firstHit: { undecodedLink: { from: 'n1', to: 'n3', port: PORT } } } },
      ]);
    });

    test.each([
      ['close', 'end'],
      ['reset', 'ECONNRESET'],
      ['silent', 'end'],
    ])('a proxy in mode %s accepts connections that never reach the node', async (mode, event) => {
      const [old, client] = [await request(probes), await probes.openClient('n2')];
      const links = [...N1_TO_N2, { from: CLIENTS, to: 'n2', port: PORT }];
      await faults.proxy.fail(links, { mode, closeAfterMs: mode === 'close' ? 20 : FOREVER_MS });
      expect((await old.caller.ended()).events).toEqual([event]);
      expect(await eventsOf(client.ofOpener)).toEqual([event]);
      const { caller, server } = await dial(probes);
      if (mode === 'close') await caller.ended();
      else {
        await caller.fill(FLOOD_BYTES / 1024);
        await request(probes, INCR, 'n3');
        expect((await caller.seen()).events).toEqual([]);
      }
      expect((await faults.proxy.heal()).count).toBe(1);
      expect((await caller.ended()).events).toEqual([event]);
      expect(await server.seen()).toBe(null);
      await request(probes);
    });

    test('a heal does not end the faults that are requested while it is in flight', async () => {
      const { caller, server } = await request(probes);
      await Promise.all([probes.cluster.heal(), faults.process.pause(['n3']), arm({})]);
      expect(probes.cluster.view.nodes[2].state).toBe('paused');
      await server.write(':1\r\n');
      expect((await caller.ended()).events).toEqual(['ECONNRESET']);
    });

    if (!EXHAUSTIVE) return;

    test('programs see the same on a direct link', { timeout: 600_000 }, async () => {
      const direct = await ProbeCluster.start(deployment, []);
      const expected = await observations(direct).finally(() => direct.cluster.close());
      expect(direct.cluster.faults.steps).toBeUndefined();
      await arm({ step: 'DEL' });
      expect(await observations(probes)).toEqual(expected);
      expect(expected.slice(0, 2)).toEqual(['ECONNREFUSED', true]);
    });

    test('steps are counted once although packets are lost, duplicated and reordered', async () => {
      const links = [...N1_TO_N2, { from: 'n2', to: 'n1' }];
      const { caller, server } = await request(probes, INCR.repeat(40));
      await faults.net.shape(links, { lossRatio: 0.1, duplicateRatio: 0.3, delayMs: 5, jitterMs: 5 });
      await arm({ skip: 39 });
      for (let i = 0; i < 39; i++) await server.write(':1\r\n');
      await caller.received(39 * 4);
      await server.write(':1\r\n');
      await faults.net.unshape();
      expect(await caller.ended()).toMatchObject({ bytes: 39 * 4, events: ['ECONNRESET'] });
    });

    test('a node is paused or killed at a reply, until the heal', async () => {
      const { caller, server } = await request(probes, INCR + INCR);
      await arm({ action: 'pause', durationMs: FOREVER_MS });
      await server.write(':1\r\n');
      await untilState('paused');
      expect(await hitCounts()).toEqual([1]);
      await caller.received(4);
      await arm({ action: 'kill', durationMs: FOREVER_MS });
      await server.write(':2\r\n');
      await untilState('down');
      expect(await hitCounts()).toEqual([1]);
      await untilState('up');
      expect(probes.cluster.exits).toEqual([]);
      await untilServing();
    });

    test('a kill loses its request, although the kernel resets a connection with unread data', async () => {
      const { caller, server } = await request(probes, GET);
      await caller.call('pause');
      await server.write(`$${FLOOD_BYTES}\r\n`);
      for (let i = 0; i < 10; i++) await server.fill(20_000);
      await arm({ action: 'kill', at: 'request', durationMs: FOREVER_MS });
      // The node may die before it has responded.
      await caller.write(INCR).catch(() => {});
      expect(await server.ended()).toMatchObject({ text: GET });
      expect(await hitCounts()).toEqual([1]);
      await untilServing();
    });

    // This test is the last, because an expired lease also resumes paused nodes, at a time of its own.
    test('faults end by themselves if the control process stops responding', async () => {
      const { caller, server } = await request(probes);
      await arm({ action: 'hold', durationMs: FOREVER_MS });
      await faults.proxy.fail([{ from: 'n3', to: 'n2' }], { mode: 'silent' });
      await server.write(':1\r\n');
      // A starved agent counts its lease more slowly than the clock, and one renewal would keep the faults.
      blockUntil(() => probes.askBlocking('n1', 'seen', caller.id).bytes > 0);
      blockUntil(() => {
        const id = probes.askBlocking('n3', 'dial', probes.hosts.n2, MANUAL_PORT);
        return probes.askBlocking('n2', 'seen', id) !== null;
      });
      expect((await caller.received(4)).events).toEqual([]);
      await request(probes, INCR, 'n3');
    });
  });
}
