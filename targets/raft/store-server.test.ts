import { expect, it } from 'vitest';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import raft from './index.ts';
import { StoreServer } from './store-server.ts';

/** On a real node, timers can fire between a message and the end of its turn. */
class LongTurn extends StoreServer {
  isInTurn = false;

  override onLeadershipLost() {
    this.isInTurn = true;
  }

  override onTurnEnd() {
    if (!this.isInTurn) super.onTurnEnd();
  }
}

it('a lease that expires in the turn in which its leader steps down is left to the next one', async () => {
  const servers = [];
  const program = (env) => servers[servers.push(new LongTurn(env)) - 1];
  const test = new TestCluster({ ...raft, program }, { workload: 'lock' });
  const invoke = test.client('n1');
  const acquire = async () => (await invoke('acquire', 'a', { leaseMs: 1000 })).type;
  expect(await acquire()).toBe('ok');
  const leader = servers.find(({ group }) => group.isLeader);
  leader.group.transferLeadership();
  await test.advance(3000);
  expect(leader.isInTurn).toBe(true);
  expect(test.cluster.exits).toEqual([]);
  expect(await acquire()).toBe('ok');
});
