/** Which pod stands for which node, and where the connections of clients go. */
import { expect, it } from 'vitest';
import { PodRoutes } from './routes.ts';
import { API, BARE, DB, FakePods } from './testing/fake-pods.ts';

it('places the pods of a StatefulSet and a bare Pod by name, and no others', () => {
  const pods = new FakePods();
  const [second, bare] = [pods.add(DB, { name: 'db-1' }), pods.add(BARE)];
  pods.add({ kind: 'Job', name: 'db' }, { name: 'db-0' });
  pods.add({ kind: 'Deployment', name: 'api-gateway' });
  expect(pods.slots.nodes.map((node) => pods.uidsOf(node))).toEqual([[], [], [], [second], [bare]]);
});

it('gives a new pod the slot of the one that it replaces, in whichever order the two are reported', () => {
  const pods = new FakePods();
  const [first, second] = [pods.add(API), pods.add(API)];
  pods.terminate(second);
  const third = pods.add(API);
  expect(pods.uidsOf('api-2')).toEqual([third, second]);
  const fourth = pods.add(API);
  pods.remove(third);
  expect([pods.uidsOf('api-1'), pods.uidsOf('api-2')]).toEqual([[first], [fourth, second]]);
});

it.each([0, 1])('ends a surge with one new pod in each slot, if old pod %i is deleted first', (index) => {
  const pods = new FakePods();
  const old = [pods.add(API), pods.add(API)];
  const first = pods.add(API, { revision: 'b' });
  expect(pods.uidsOf('api-1')).toEqual([first, old[0]]);
  pods.remove(old[index]);
  const second = pods.add(API, { revision: 'b' });
  pods.remove(old[1 - index]);
  expect([pods.uidsOf('api-1'), pods.uidsOf('api-2')]).toEqual([[first], [second]]);
});

function routed() {
  const pods = new FakePods();
  const services = [
    { name: 'api', isHeadless: false, owners: ['api'], ports: [{ port: 80, targetPort: 8080 }] },
    { name: 'db', isHeadless: true, owners: ['db'], ports: [] },
  ];
  const routes = new PodRoutes('run', pods.slots, services);
  routes.clusterIps.set('api', '10.96.0.9');
  const at = (host, port = 1) => (routes.covers(host) ? routes.destinationOf({ host, port }) : 'outside');
  return { pods, routes, services, at };
}

it("leads a node's host to the pod that serves, and refuses it and old addresses without one", () => {
  const { pods, routes, at } = routed();
  const host = routes.hostOf('api-1');
  expect(at(host)).toBeUndefined();
  const [old] = [pods.add(API), pods.add(API)];
  const surge = pods.create(API, { revision: 'b' });
  expect(at(host).host).toBe('10.0.0.1');
  pods.start(surge);
  pods.remove(old);
  expect([at(host).host, at('10.0.0.1'), at('10.0.0.3').host]).toEqual(['10.0.0.3', undefined, '10.0.0.3']);
});

it('covers the DNS names of the run, and nothing else', () => {
  const { pods, routes, services, at } = routed();
  pods.add(DB, { name: 'db-0' });
  const names = ['db', 'db-0', 'db-0.db', 'DB-0.db.run.svc.cluster.local.', '10-0-0-1.run.pod.cluster.local'];
  expect(names.map((name) => at(name).host)).toEqual(names.map(() => '10.0.0.1'));
  for (const name of [routes.serviceHostOf(services[0]), 'api.run', '10.96.0.9'])
    expect([at(name, 80), at(name, 8080), at(name, 81)]).toEqual([
      ...Array(2).fill({ host: '10.96.0.9', port: 80 }),
      undefined,
    ]);
  expect(at('db-1.db.run.svc')).toBeUndefined();
  for (const name of ['localhost', 'api.example.com', 'db-0.db.other.svc', '10.0.0.2'])
    expect(at(name)).toBe('outside');
});
