/** What the sidecar changes in a user's pod. */
import { expect, it } from 'vitest';
import { withAssertionOutput, withSidecar } from './injection.ts';

const specWith = (...needs) => ({ needs, kubernetes: { agentImage: 'agent:1' } });
const app = { name: 'app', env: [{ name: 'ANTITHESIS_OUTPUT_DIR', value: '/own' }, { name: 'OWN' }] };
const template = { spec: { initContainers: [{ name: 'migrate' }], containers: [app] } };

it('the sidecar starts first, and every other container gets the assertion directory', () => {
  const { initContainers, containers } = withSidecar(template, specWith()).spec;
  expect([...initContainers, ...containers].map(({ name }) => name)).toEqual(['faultline', 'migrate', 'app']);
  for (const { env } of [initContainers[1], containers[0]])
    expect(env.filter(({ name }) => name === 'ANTITHESIS_OUTPUT_DIR')).toMatchObject([
      { value: '/faultline/output' },
    ]);
  expect(containers[0].env).toContainEqual({ name: 'OWN' });
});

it('without a fence, only the pods of nodes in a run with network faults may filter packets', () => {
  const mayFilter = ({ spec }) =>
    spec.initContainers[0].securityContext.capabilities.add.includes('NET_ADMIN');
  expect(mayFilter(withSidecar(template, specWith('net.dns')))).toBe(true);
  expect(mayFilter(withSidecar(template, specWith('process.kill')))).toBe(false);
  expect(mayFilter(withAssertionOutput(template, specWith('net.dns')))).toBe(false);
});

it.each([
  ['a container is named "faultline"', { containers: [{ name: 'faultline' }] }],
  ['a volume is named "faultline-shared"', { containers: [], volumes: [{ name: 'faultline-shared' }] }],
  ['mounts a volume at /faultline/a', { containers: [{ volumeMounts: [{ mountPath: '/faultline/a' }] }] }],
])('a pod is rejected if %s', (message, spec) => {
  expect(() => withSidecar({ spec }, specWith())).toThrow(message);
});

it('a program stays process 1 unless the agent must see its processes', () => {
  const isShared = (spec) => withSidecar(template, spec).spec.shareProcessNamespace === true;
  expect(isShared(specWith('pod.rollout', 'pod.delete'))).toBe(false);
  expect(isShared(specWith('pod.rollout', 'process.kill'))).toBe(true);
  expect(isShared({ ...specWith('pod.rollout'), workload: 'test-commands' })).toBe(true);
});
