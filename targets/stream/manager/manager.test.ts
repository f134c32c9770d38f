/** The manager against scripted workers. In a cluster, a restart would hide most of its mistakes. */
import { afterEach, expect, it, vi } from 'vitest';
import { Consumer, Producer } from '../../log/index.ts';
import { ManualEnv } from '../../raft/testing/manual-env.ts';
import { counter } from '../jobs/counter.ts';
import { Manager } from './manager.ts';

afterEach(() => vi.restoreAllMocks());

/** A manager that has sent its deployment to two workers. The log accepts everything at once. */
function deploying() {
  let epoch = 0;
  const { prototype } = Producer;
  vi.spyOn(prototype, 'identity', 'get').mockImplementation(() => ({ id: 1, epoch }));
  vi.spyOn(prototype, 'start').mockImplementation((done) => done(++epoch));
  vi.spyOn(prototype, 'enlist').mockImplementation((_partitions, done) => done(true));
  vi.spyOn(prototype, 'send').mockImplementation((_partition, _record, done) => done(0));
  vi.spyOn(prototype, 'end').mockImplementation((_commits, done) => done('ended'));
  vi.spyOn(Consumer.prototype, 'poll').mockImplementation((_positions, done) => done([]));
  const env = new ManualEnv();
  const alive = new Map([1, 2].map((node) => [node, 1]));
  const sent: string[] = [];
  const manager = new Manager({
    ...{ job: counter, link: { env }, checkpointMs: 200, keyGroups: 2, upgradeAfter: 0, rebalanceMs: 2000 },
    partitions: { checkpoints: 1, state: [], output: [], sources: new Map() },
    alive: () => alive,
    send: (to, { kind }) => sent.push(`${kind} ${to}`),
  });
  /** What it has sent since the last call, including a tick. */
  const tick = (afterMs = 0) => {
    env.advance(afterMs);
    manager.tick();
    return [...new Set(sent.splice(0))];
  };
  const reply = (from: number, kind: string, more = {}) =>
    manager.onMessage(from, { kind, attempt: 1, checkpoint: 1, sources: [], why: '', ...more });
  expect(tick()).toEqual(['deploy 1', 'deploy 2']);
  return { manager, alive, env, tick, reply };
}

it('repeats a request until each worker has replied to it, and ignores other replies', () => {
  const { manager, tick, reply } = deploying();
  reply(1, 'deployed');
  reply(2, 'deployed', { attempt: 0 });
  reply(3, 'deployed');
  reply(2, 'failed', { attempt: 0 });
  expect(tick()).toEqual(['deploy 2']);
  reply(2, 'deployed');
  expect(tick(199)).toEqual(['start 1', 'start 2']);
  expect(tick(1)).toEqual(['checkpoint 1', 'checkpoint 2']);
  reply(2, 'written');
  reply(1, 'deployed');
  reply(1, 'written', { checkpoint: 0 });
  reply(1, 'written', { attempt: 0 });
  expect(tick()).toEqual(['checkpoint 1']);
  reply(1, 'written');
  expect(manager.status).toEqual({ attempt: 1, checkpoint: 1, workers: 2 });
});

it.each([
  ['leaves', ({ alive }) => alive.delete(2)],
  ['restarts', ({ alive }) => alive.set(2, 2)],
  ['fails', ({ reply }) => reply(2, 'failed')],
  ['is silent beyond the timeout', ({ tick }) => tick(1)],
])('starts a new attempt when a worker %s, and not before', (_, event) => {
  const job = deploying();
  job.tick(5000);
  expect(job.manager.status.attempt).toBe(1);
  event(job);
  job.tick();
  expect(job.manager.status).toMatchObject({ attempt: 2, workers: job.alive.size });
});

it.each([
  [999, 'it has ended'],
  [1000, 'it has ended; the checkpoint took longer than transactionMs'],
])('names transactionMs if a checkpoint has outlasted it: %i ms', (afterMs, why) => {
  const { env, reply, tick } = deploying();
  env.settings.transactionMs = 1000;
  const log = vi.spyOn(env, 'log');
  for (const worker of [1, 2]) reply(worker, 'deployed');
  tick(200);
  tick(afterMs);
  reply(1, 'failed', { why: 'it has ended' });
  expect(log).toHaveBeenCalledWith(expect.objectContaining({ name: 'attempt-ended', why }));
});
