/** Failover hides a timeout that fires too early, or a heartbeat that is never sent. */
import { afterEach, expect, it, vi } from 'vitest';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import log from './index.ts';
import { Rules } from './metadata/changes.ts';
import { Follower } from './replication/follower.ts';

afterEach(() => vi.restoreAllMocks());

it('without faults, no session, stream or ISR membership ends, whether busy or idle', async () => {
  const cluster = new TestCluster(log, { workload: 'set' });
  const invoke = cluster.client('n1');
  await invoke('add', '0', 0);
  await cluster.advance(3000);
  const changes = vi.spyOn(Rules.prototype, 'apply');
  const streams = vi.spyOn(Follower.prototype, 'follow');
  for (let i = 1; i <= 100; i++) expect((await invoke('add', '0', i)).type).toBe('ok');
  await cluster.advance(3000);
  expect(changes).not.toHaveBeenCalled();
  expect(streams).not.toHaveBeenCalled();
});
