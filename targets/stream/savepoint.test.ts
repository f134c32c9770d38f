/** A savepoint is immutable, and another job can resume from it. */
import { expect, it } from 'vitest';
import type { Env, NodeId, Target } from '../../src/index.ts';
import { sample } from '../../test/tiers.ts';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import type { Job } from './api/job.ts';
import { CounterClient } from './clients/counter.ts';
import stream from './index.ts';
import { counter } from './jobs/counter.ts';
import type { Message } from './messages.ts';
import { StreamNode } from './node.ts';
import { Operator } from './operator.ts';

type NewClient = NonNullable<Target<Message>['operator']>;

/** Starts a cluster and creates the given clients in order. */
function clientsOf(jobs: readonly Job[], clients: readonly NewClient[], stateBackend = 'memory') {
  const rest = [...clients];
  const target: Target<Message> = {
    ...stream,
    program: (env) => new StreamNode(env, {}, jobs),
    clients: { test: (env, node) => rest.shift()!(env, node) },
  };
  const settings = { checkpointMs: 50, stateBackend, stateMemoryBytes: 100 };
  const stage = new TestCluster(target, { workload: 'test', settings });
  return clients.map(() => stage.client('n1'));
}

function clientOf(job: Job): NewClient {
  return (env: Env<Message>, node: NodeId) => new CounterClient(env, node, job);
}

// disk-state/disk-backend.integration.test.ts also takes a savepoint of the disk backend.
it.each(sample(['memory', 'disk'], 1))(
  'a job that starts from a savepoint counts each event once: %s',
  async (backend) => {
    const again: Job = { ...counter, name: 'again', from: { job: 'counter', name: 'monday' } };
    const operator: NewClient = (env, node) => new Operator(env, node, [counter, again]);
    const clients = [operator, clientOf(counter), clientOf(again)];
    const [invoke, first, second] = clientsOf([counter, again], clients, backend) as [Invoke, Invoke, Invoke];
    for (const key of ['a', 'b', 'a']) await first('add', key, 5);
    const saved = await invoke('savepoint', '', ['counter', 'monday']);
    expect(saved).toMatchObject({ type: 'ok', value: { version: 2 } });
    await first('add', 'a', 1);
    const secondTime = await invoke('savepoint', '', ['counter', 'monday']);
    expect(secondTime, 'an existing savepoint is not overwritten').toEqual({
      type: 'ok',
      value: { ...saved.value, warning: expect.stringContaining('nothing was saved') },
    });
    expect(saved.value).not.toHaveProperty('warning');
    // Both jobs read the same topic.
    await second('add', 'a', 100);
    await second('add', 'b', 100);
    for (const client of [first, second]) {
      expect(await client('read', 'a', null)).toEqual({ type: 'ok', value: 111 });
      expect(await client('read', 'b', null)).toEqual({ type: 'ok', value: 105 });
    }
  },
);

type Invoke = ReturnType<TestCluster['client']>;

it('an invalid operator command is rejected with its cause', async () => {
  const [invoke] = clientsOf([counter], [(env, node) => new Operator(env, node, [counter])]) as [Invoke];
  await expect(invoke('savepoint', '', ['sums', 'x'])).rejects.toThrow(
    'unknown job "sums"; the jobs are counter',
  );
  await expect(invoke('savepoint', '', ['counter'])).rejects.toThrow('a savepoint needs a name');
  await expect(invoke('stop', '', [])).rejects.toThrow(
    'unknown operation "stop": stream supports "savepoint JOB NAME"',
  );
});
