import { afterEach, expect, it, vi } from 'vitest';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import log from '../index.ts';
import { Controller } from './controller.ts';
import { MetadataQuorum } from './quorum.ts';

afterEach(() => vi.restoreAllMocks());

it('a controller restarts its session timeouts before a tick in the turn of its election', async () => {
  const elected = vi.spyOn(Controller.prototype, 'onElected');
  const due = vi.spyOn(Controller.prototype, 'due');
  // On a real node, timers can fire between a message and the end of its turn.
  const { endTurn } = MetadataQuorum.prototype;
  vi.spyOn(MetadataQuorum.prototype, 'endTurn').mockImplementation(function () {
    const isLeader = this.status().controller === `n${this.brokerId}`;
    if (!isLeader || due.mock.calls.length > 0) endTurn.call(this);
  });
  await new TestCluster(log, { workload: 'log' }).advance(3000);
  expect(elected).toHaveBeenCalledBefore(due);
});
