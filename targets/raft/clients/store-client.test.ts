import { expect, it } from 'vitest';
import type { Invocation, Target } from '../../../src/index.ts';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import raft from '../index.ts';
import type { Item, StoreResponse } from '../store/protocol.ts';
import { effectsClient } from './effects.ts';
import { allItems, commandStep, OK, ok, type Step, scanStep, storeClient } from './store-client.ts';

/** Thirty of these exceed the size limit of a response three times. */
const VALUE = 'x'.repeat(100_000);
const KEYS = 30;

it('the read of the effects returns all of them, although they exceed one response', async () => {
  const puts = storeClient(({ key }: Invocation) =>
    commandStep({ do: [{ f: 'put', key: `effect/${key}`, value: VALUE }] }, () => OK),
  );
  const target: Target = {
    ...raft,
    clients: { effects: (env, node) => (node === 'n1' ? puts : effectsClient)(env, node) },
  };
  const sim = new TestCluster(target, { workload: 'effects' });
  const put = sim.client('n1');
  for (let i = 0; i < KEYS; i++) await put('put', String(i), null);
  const { value } = await sim.client('n2')('effects', '', null);
  expect((value as unknown[]).length).toBe(KEYS);
});

function page(keys: readonly string[], more: boolean): StoreResponse {
  const items = keys.map((key) => ({ key }) as Item);
  return { status: 'ok', revision: 7, succeeded: true, results: [{ items, count: items.length, more }] };
}

it('a scan restarts if its revision is compacted between two pages', () => {
  const first = scanStep('d', (items) => ok(items.map(({ key }) => key)));
  const second = first.next(page(['d/a'], true)) as Step;
  const restarted = second.next({ status: 'compacted', revision: 9, succeeded: false, results: [] }) as Step;
  expect(restarted.body).toEqual(first.body);
  expect(restarted.next(page(['d/b'], false))).toEqual(ok(['d/b']));
});

it('a truncated range is never taken for the whole', () => {
  expect(() => allItems(page(['a'], true).results[0]!)).toThrow('more than the 1 keys');
});
