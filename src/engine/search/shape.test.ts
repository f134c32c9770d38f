import { expect, it } from 'vitest';
import { assumedShape, observedShape } from './shape.ts';

const roles = { db: {}, cache: {}, api: { count: 2 }, worker: {} };
const SERVICES = { kind: 'server', roles, clientRole: 'api', nodeCount: 5 };
const PEERS = { kind: 'server', nodeCount: 3 };
const shapeOf = (target, ...links) =>
  observedShape(
    target,
    links.map((link) => link.split(' ')),
  );

it('finds the nodes that every node with clients uses', () => {
  const shape = shapeOf(SERVICES, 'db-1 api-1', 'db-1 api-2', 'db-1 worker-1', 'cache-1 api-1');
  expect(shape).toMatchObject({ kind: 'services', neededNodes: ['db-1'] });
});

it('takes traffic within a role, or a reported leader, for replication', () => {
  expect(shapeOf(SERVICES, 'db-1 api-1', 'api-1 api-2').kind).toBe('replicated');
  expect(shapeOf({ ...SERVICES, role: () => 'leader' }, 'db-1 api-1').kind).toBe('replicated');
  expect(shapeOf(PEERS, 'n1 n2').kind).toBe('replicated');
  expect(shapeOf(PEERS).kind).toBe('single');
});

it('assumes a shape from the roles and the number of nodes', () => {
  const kinds = [
    assumedShape(SERVICES),
    assumedShape(PEERS),
    assumedShape(PEERS, 1),
    assumedShape({ kind: 'env' }),
  ];
  expect(kinds.map((shape) => shape?.kind)).toEqual(['services', 'replicated', 'single', undefined]);
});
