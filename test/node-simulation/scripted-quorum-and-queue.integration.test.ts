/** Every mistake of `quorum` and `work-queue` reaches a client, under a script that the system survives. */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { mistakes as quorum } from '../fixtures/node-systems/quorum.ts';
import { mistakes as workQueue } from '../fixtures/node-systems/work-queue.ts';
import { sample, scaled } from '../tiers.ts';
import { runScript } from './scripted.ts';

const DIRECTORY = fileURLToPath(new URL('../fixtures/node-systems', import.meta.url));
const BROKER = 'broker-1';
const READ = { f: 'read', key: 0, value: null };
const DEQUEUE = { f: 'dequeue', value: null };
const write = (value) => ({ f: 'write', key: 0, value });
const enqueue = (value) => ({ f: 'enqueue', value });

/** Resolves to the nodes when all have the value 1, and connections to each other. */
async function written(s) {
  for (const node of s.nodes) await s.retry(node, write(1));
  await s.sleep(100);
  return s.nodes;
}

/** The operation's query succeeds, but what it then stores does not leave the node. The links stay cut. */
async function cutAfterQuery(s, node, op) {
  // An earlier operation may still get a response from the replica outside its majority.
  await s.sleep(100);
  await s.delay(s.others(node), node, 40);
  const completion = s.invoke(node, op);
  await s.sent(s.others(node), node, /HTTP 200/);
  await s.cut(node, s.others(node));
  await completion;
  await s.undelay();
}

const QUORUM_SCRIPTS = {
  async 'background-repair'(s) {
    const [a, b] = await written(s);
    await cutAfterQuery(s, a, write(2));
    // This discards the hints and the pending retransmissions.
    await s.cutPower(a);
    await s.heal();
    await s.start(a);
    // The client's old connection is dead.
    await s.retry(a, { ...READ, key: 1 });
    await cutAfterQuery(s, a, READ);
    await s.retry(b, READ);
  },
  async 'wall-clock-versions'(s) {
    const [a, b] = await written(s);
    await s.bumpClock(a, 60_000);
    await s.retry(a, write(2));
    await s.retry(b, write(3));
    await s.retry(b, READ);
  },
  async 'sloppy-quorum'(s) {
    const [a, b] = await written(s);
    await cutAfterQuery(s, a, write(2));
    await s.retry(b, READ);
  },
  async 'no-fsync'(s) {
    // An unsynced write may survive by chance.
    for (let value = 1; value <= 8; value++) {
      await s.retry(s.nodes, write(value));
      await s.cutPower(s.nodes);
      await s.start(s.nodes);
      await s.retry(s.nodes, READ);
    }
  },
  async 'no-tiebreak'(s) {
    const [a, b] = await written(s);
    await s.delay(s.nodes, s.nodes, 40);
    await Promise.all([s.invoke(a, write(2)), s.invoke(b, write(3))]);
    for (const node of [a, b]) await s.retry(node, READ);
  },
  async 'overwrites-newer'(s) {
    const [a, b, c] = await written(s);
    await s.isolate(a, c);
    await Promise.all([s.log(/is unreachable/, a), s.retry(a, write(2))]);
    await s.isolate(a);
    await s.retry(b, write(3));
    await s.cutPower(b);
    const handoff = s.log(/handed off/, a);
    await s.heal();
    await handoff;
    await s.retry(c, READ);
  },
  async 'fails-partial-writes'(s) {
    const [a] = await written(s);
    await cutAfterQuery(s, a, write(2));
    await s.heal();
    await s.retry(a, READ);
  },
  async 'reuses-versions'(s) {
    const [a, b, c] = await written(s);
    await s.kill(c);
    s.invoke(a, write(2));
    // The coordinator dies before its own group commit, so only one replica knows the version.
    await s.sent(a, b, /POST \/put/);
    await s.kill(a);
    await s.sleep(300);
    await s.kill(b);
    await s.start([a, c]);
    await s.retry(a, write(3));
    await s.start(b);
    for (const node of [b, a]) await s.retry(node, READ);
  },
};

/** The broker leases a message, and its response is lost. The dequeue fails, so it excuses no loss. */
async function loseDelivery(s) {
  const [frontend] = s.clientNodes;
  await s.retry(frontend, enqueue(1));
  await s.cut(BROKER, frontend);
  await s.invoke(frontend, DEQUEUE);
  await s.heal();
}

async function restart(s, node) {
  await s.kill(node);
  await s.start(node);
}

const QUEUE_SCRIPTS = {
  'acks-on-delivery': loseDelivery,
  async 'accepts-stale-acks'(s) {
    const [slow, other] = s.clientNodes;
    await s.retry(slow, enqueue(1));
    await s.delay(BROKER, slow, 40);
    const first = s.invoke(slow, DEQUEUE);
    await s.sent(BROKER, slow, /HTTP 200/);
    await s.cut(slow, BROKER);
    await s.retry(other, DEQUEUE);
    await s.heal();
    await first;
  },
  async 'unsynced-acks'(s) {
    // An unsynced write may survive by chance.
    for (let value = 1; value <= 8; value++) {
      await s.retry(s.clientNodes, enqueue(value));
      await s.retry(s.clientNodes, DEQUEUE);
      await s.cutPower(BROKER);
      await s.start(BROKER);
    }
  },
  async 'forgets-request-ids'(s) {
    const [frontend] = s.clientNodes;
    await s.retry(frontend, enqueue(1));
    await s.cut(BROKER, frontend);
    const retried = s.invoke(frontend, enqueue(2));
    await s.sent(BROKER, frontend, /HTTP 200/);
    await restart(s, BROKER);
    await s.sleep(600);
    await s.heal();
    await retried;
  },
  async 'reuses-request-ids'(s) {
    const [frontend] = s.clientNodes;
    await s.retry(frontend, enqueue(1));
    await restart(s, frontend);
    await s.retry(frontend, enqueue(2));
  },
  async 'wall-clock-leases'(s) {
    await s.bumpClock(BROKER, 3_600_000);
    await loseDelivery(s);
    await s.fault('reset-clocks');
  },
  async 'recovered-leases-stay'(s) {
    await loseDelivery(s);
    await restart(s, BROKER);
  },
  async 'snapshot-omits-leased'(s) {
    const [, other] = s.clientNodes;
    // With the publish and the lease that follow, the journal is one record short of a snapshot.
    for (let value = 2; value <= 198; value++) await s.retry(other, enqueue(value));
    await loseDelivery(s);
    await Promise.all([s.log(/wrote a snapshot/), s.retry(other, enqueue(199))]);
    await restart(s, BROKER);
  },
};

describe.each([
  ['quorum', 'linearizable', quorum, QUORUM_SCRIPTS],
  ['work-queue', 'total-queue', workQueue, QUEUE_SCRIPTS],
])('%s', (system, checker, mistakes, scripts) => {
  const seeds = Array.from({ length: scaled(1, 2) }, (_, i) => i + 1);
  describe.each(sample(Object.keys(mistakes), 2))('with the mistake %s', (mistake) => {
    it.each(seeds)('is invalid under its script, and valid without it: seed %i', async (seed) => {
      const scenario = { target: `${DIRECTORY}/${system}.ts`, seed };
      const broken = await runScript({ ...scenario, settings: { mistake } }, scripts[mistake]);
      expect(broken.anomalies, broken.story).toContainEqual(expect.stringMatching(`^${checker}: `));
      const correct = await runScript({ ...scenario, settings: { mistake: 'none' } }, scripts[mistake]);
      expect(correct.anomalies, correct.story).toEqual([]);
      expect(correct.results).toContainEqual(expect.objectContaining({ checker, valid: true }));
    });
  });
});
