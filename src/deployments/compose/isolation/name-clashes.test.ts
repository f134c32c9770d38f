/** No name may lead both to a service of the run and to another container. */
import { expect, it } from 'vitest';
import { rejectNameClashes, sharedNetworks } from './name-clashes.ts';

const container = (name, names, isRunning = true) => ({
  name,
  isRunning,
  names: new Map(Object.entries(names)),
});
const CLIENT = container('client', { real: ['client'], back: ['client'] });

function check(others, share = ['outer']) {
  const services = { api: { networks: { default: null, outer: { aliases: ['web'] } } }, db: {} };
  const model = { services, networks: { outer: { external: true, name: 'real' } } };
  const replicas = Object.keys(services).map((id) => ({ id, service: id, pod: id }));
  return () => rejectNameClashes({ model, replicas }, sharedNetworks(model, share), others);
}

it.each([
  ['on the shared network', 'api', [container('x', { real: ['API'] })]],
  ['as an alias', 'web', [container('x', { real: ['web'] })]],
  ["on a neighbor's other network", 'api', [CLIENT, container('x', { back: ['api'] })]],
  ["on the run's other network", 'db', [container('x', { real: ['db'] })]],
  ['by a stopped container that has a client', 'api', [CLIENT, container('x', { real: ['api'] }, false)]],
])('rejects a name that is also used %s', (_, name, others) => {
  expect(check(others)).toThrow(new RegExp(`"${name}" would name both .* the container "x"`));
  expect(check(others, [])).not.toThrow();
});

it.each([
  ['on an unrelated network', [CLIENT, container('x', { far: ['api'] })]],
  ['only on the private networks of both', [CLIENT, container('x', { back: ['db'] })]],
  ['by a stack that is down', [container('x', { real: ['api'] }, false)]],
])('accepts a name that is also used %s', (_, others) => {
  expect(check(others)).not.toThrow();
});
