import { expect, it } from 'vitest';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import raft from '../index.ts';

const CLIENTS = 30;

/** The log entries that it takes for all clients to dequeue one value each, at the same time. */
async function entriesToDequeue(): Promise<number> {
  const test = new TestCluster(raft, { workload: 'queue' });
  const clients = Array.from({ length: CLIENTS }, (_, i) => test.cluster.client(i, 'n1'));
  const invokeAll = async (f: string) => {
    const values: unknown[] = [];
    for (const [value, client] of clients.entries())
      client.invoke({ f, value }, (completion) => values.push(completion.value));
    await test.cluster.time.runUntil(() => values.length === CLIENTS);
    return values;
  };
  await invokeAll('enqueue');
  const before = Number(test.status('n1').lastIndex);
  expect(new Set(await invokeAll('dequeue'))).toEqual(new Set(clients.keys()));
  return Number(test.status('n1').lastIndex) - before;
}

it('spreads competing dequeues over the first values', async () => {
  // If all competed for the first value, each round would have one winner.
  const withOneWinner = (CLIENTS * (CLIENTS + 1)) / 2;
  expect(await entriesToDequeue()).toBeLessThan(0.6 * withOneWinner);
});
