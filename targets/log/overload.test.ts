/** Slow brokers and long lines reduce throughput, but must not stop progress. */

import { expect, it, vi } from 'vitest';
import { type Completion, type Env, PlayTime, type Settings, settingsInForce } from '../../src/index.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import { Topics } from './broker/topics.ts';
import { BrokerClient } from './client/broker-client.ts';
import { Standbys } from './coordinators/standbys.ts';
import log from './index.ts';
import type { Message } from './messages.ts';

/** Sends one request to a broker with this latency. Returns the times of its attempts and of the reply. */
function requestTo(latencyMs: number, settings: Settings = {}) {
  const time = new PlayTime();
  const monotonic = () => time.nowNs() / 1e6;
  const after = (ms: number, fn: () => void) => {
    let isCancelled = false;
    time.after(ms * 1e6, () => isCancelled || fn());
    return {
      cancel() {
        isCancelled = true;
      },
    };
  };
  const attemptsMs: number[] = [];
  const send = (_to: string, { id }: { id: number }) => {
    attemptsMs.push(monotonic());
    after(latencyMs, () => client.onMessage({ kind: 'reply', id, reply: { kind: 'done' } }));
  };
  const all = { ...settingsInForce(log.settings), ...settings };
  const env = { nodes: ['n1'], random: { int: () => 0 }, settings: all, monotonic, after, send };
  const client = new BrokerClient(env as unknown as Env<Message>, 'n1');
  let repliedMs: number | undefined;
  client.request(
    () => 1,
    { kind: 'offsets', partition: 1, timeMs: 0 },
    () => {
      repliedMs = monotonic();
    },
  );
  while (repliedMs === undefined && monotonic() < 10_000) time.step();
  return { attemptsMs, repliedMs };
}

it('lengthens the timeout for a broker that replies late', () => {
  expect(requestTo(700, { requestTimeoutMaxMs: 400 }).repliedMs).toBeUndefined();
  expect(requestTo(700)).toEqual({ attemptsMs: [0, 400], repliedMs: 1100 });
  expect(requestTo(2500).repliedMs).toBeLessThan(10_000);
});

it('keeps the timeout short for a silent broker', () => {
  expect(requestTo(60_000).attemptsMs.slice(0, 5)).toEqual([0, 400, 800, 1200, 1600]);
});

it('proposes a topic once per interval, however many clients request it', () => {
  let nowMs = 0;
  const quorum = { state: { topics: [] }, submit: vi.fn() };
  const options = { minIsr: 1, createIntervalMs: 200 };
  const topics = new Topics({ monotonic: () => nowMs, nodes: ['n1'] }, quorum as never, options);
  const create = { partitions: 1, replicationFactor: 1, cleanup: 'delete' } as const;
  for (; nowMs <= 200; nowMs += 2) {
    topics.find({ kind: 'topics', names: ['orders'], create }, () => {});
    topics.endTurn();
  }
  expect(quorum.submit).toHaveBeenCalledTimes(2);
});

it('delays a member that is far back in line, until it nears the front or the delay has passed', () => {
  let nowMs = 0;
  const members = new Map([...'abcdef'].map((member) => [member, { member, wants: [7] }]));
  const standbys = new Standbys({ monotonic: () => nowMs, standbyDelayMs: 250 }, members);
  let responded = '';
  for (const member of members.keys())
    standbys.respond(member, () => {
      responded += member;
    });
  expect(responded).toBe('abcd');
  members.delete('a');
  standbys.release();
  expect(responded).toBe('abcde');
  nowMs = 250;
  standbys.release();
  expect(responded).toBe('abcdef');
});

it('fails a dequeue that does not get the lock in time, without losing a value', async () => {
  const { cluster } = new TestCluster(log, { workload: 'queue', settings: { lockTimeoutMs: 1 } });
  const clients = Array.from({ length: 8 }, (_, i) => cluster.client(i, 'n1'));
  const invokeAll = async (f: string) => {
    const completions: Completion[] = [];
    for (const [value, client] of clients.entries())
      client.invoke({ f, value }, (completion) => completions.push(completion));
    await cluster.time.runUntil(() => completions.length === clients.length);
    return completions;
  };
  await invokeAll('enqueue');
  const outcomes: Completion[] = [];
  for (const _ of clients) outcomes.push(...(await invokeAll('dequeue')));
  expect(outcomes).toContainEqual({ type: 'fail', error: 'unavailable' });
  const taken = outcomes.filter(({ type }) => type === 'ok').map(({ value }) => value);
  expect(taken.toSorted()).toEqual([...clients.keys()]);
});

it('serves a bank whose line for the lock is longer than the timeout of an operation', async () => {
  const input = { target: 'log', workload: 'bank', nodes: 3, concurrency: 15, rate: 100, opTimeoutS: 0.5 };
  const scenario = await resolveScenario({ ...input, seed: 1, timeLimitS: 5, invariants: false });
  const { counts, valid } = await run({ scenario });
  expect(valid).toBe(true);
  expect(counts.ok).toBeGreaterThan(90);
  // A client may time out during the first election, but not in the line.
  expect(counts.info).toBeLessThanOrEqual(input.concurrency);
});
