import { expect, it } from 'vitest';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import { KvNode } from '../node.ts';
import kv from '../system.ts';

it('sends an item that waited for an fsync under the ring epoch in which it was created', async () => {
  const nodes = new Map<string, KvNode>();
  const epochs = [];
  const program = (env) => {
    const send = env.send.bind(env);
    env.send = (to, message) => {
      if (message.kind === 'eventual')
        for (const { kind, id } of message.items) if (kind === 'gc-vote') epochs[id] = message.epoch;
      send(to, message);
    };
    return nodes.set(env.id, new KvNode(env)).get(env.id);
  };
  const sim = new TestCluster({ ...kv, program }, { workload: 'set' });
  await sim.advance(1000);
  const { core } = nodes.get('n1').replica.parts;
  for (const id of [0, 1]) {
    core.adopt({ ...core.ring.state, epoch: 2 + id });
    core.sendWhenDurable(1, { kind: 'gc-vote', id, isAgreed: false });
  }
  await sim.advance(500);
  expect(epochs).toEqual([2, 3]);
});
