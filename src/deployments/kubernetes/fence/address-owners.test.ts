/** The decisions of the fence, with a fake cluster. `test/kubernetes` tests the packet filter. */
import { Readable } from 'node:stream';
import { afterEach, expect, it, vi } from 'vitest';
import { Egress } from '../../project/egress.ts';
import { AddressOwners } from './address-owners.ts';

function pod(namespace, ip, { spec = {}, phase = 'Running', app = 'db' } = {}) {
  return { metadata: { name: 'p', namespace, labels: { app } }, spec, status: { phase, podIPs: [{ ip }] } };
}

const SERVICES = [
  {
    metadata: { name: 'db', namespace: 'prod' },
    spec: { clusterIPs: ['10.1.0.2'], selector: { app: 'db' }, ports: [{ nodePort: 30432 }] },
    status: { loadBalancer: { ingress: [{ ip: '192.0.2.2' }] } },
  },
  { metadata: { name: 'made', namespace: 'run' }, spec: { clusterIPs: ['10.1.0.3'] } },
];

async function fenced({ share = [], egress = 'allow', own = [] } = {}) {
  const pods = [
    pod('run', '10.0.0.2', { phase: 'Succeeded' }),
    pod('prod', '10.0.0.2'),
    pod('prod', '10.0.0.3', { app: 'other' }),
    pod('kube-system', '10.2.0.1', { spec: { hostNetwork: true } }),
  ];
  const api = {
    get: async (path) => ({ items: path.includes('/pods') ? pods : SERVICES }),
    find: async () => ({ endpoints: [{ addresses: ['10.2.0.1'] }], ports: [{ port: 6443 }] }),
  };
  const outputs = {
    KUBERNETES_SERVICE_HOST: '10.1.0.1\n',
    'mail.invalid': '192.0.2.1 STREAM mail.invalid\n',
  };
  const exec = async ({ command }) => ({ output: Readable.from([outputs[command.at(-1)] ?? '']) });
  const watch = { all: [pods[0]], onChange: (listener) => listener(pod('run', '10.0.0.9')) };
  const owners = new AddressOwners({ name: 'run', api, exec, pods: watch }, share, own);
  await owners.prepare([]);
  const [warnings, logs] = [[], []];
  const spec = {
    nowNs: () => 7,
    settings: { egress },
    onWarning: (text) => warnings.push(text),
    events: { onLog: (node) => logs.push(node) },
  };
  const policy = new Egress(spec, new AbortController().signal, (contact) => owners.locate(contact));
  const allows = (address, port = 80, node = 'a') => policy.allows(node, { address, port, protocol: 6 });
  return { allows, api, pods, warnings, logs, policy };
}

afterEach(() => vi.useRealTimers());

it.each([
  ['10.1.0.2', 'the Service db.prod', 'db.prod'],
  ['192.0.2.2', 'the Service db.prod', 'db.prod'],
  ['10.0.0.2', 'the pod p.prod', 'db.prod'],
  ['10.0.0.3', 'the pod p.prod', 'Namespace/prod'],
])('blocks %s, %s, unless %s is shared', async (address, owner, entry) => {
  const { allows, warnings, logs } = await fenced({ share: ['cache.prod'] });
  for (const node of ['a', 'a', 'b']) expect(await allows(address, 80, node)).toBe(false);
  expect(warnings).toEqual([
    `blocked a connection from a to ${address}:80, ${owner}; to allow it, add ${entry} to "share"`,
  ]);
  expect(logs).toEqual(['a', 'b']);
  expect(await (await fenced({ share: [entry], egress: 'block' })).allows(address)).toBe(true);
});

it("allows the API server and the run's new Services, but no other port of a machine", async () => {
  const { allows, warnings } = await fenced();
  for (const address of ['10.1.0.1', '10.2.0.1', '10.1.0.3']) expect(await allows(address, 6443)).toBe(true);
  expect(warnings).toEqual([]);
  expect(await allows('10.2.0.1', 30080)).toBe(false);
});

it.each([
  [{}, true],
  [{ egress: 'block' }, false],
  [{ egress: 'block', share: ['mail.invalid'] }, true],
])('lists a host outside the cluster with %j', async (options, isAllowed) => {
  const { allows, warnings } = await fenced(options);
  expect(await allows('192.0.2.1')).toBe(isAllowed);
  expect(warnings).toEqual([expect.stringContaining('192.0.2.1:80, which is outside the run')]);
});

it("blocks a deleted pod's address once another namespace has it", async () => {
  const { allows, pods, warnings } = await fenced();
  vi.useFakeTimers();
  expect([await allows('10.0.0.9'), warnings]).toEqual([true, []]);
  pods.push(pod('prod', '10.0.0.9'));
  await vi.advanceTimersByTimeAsync(1000);
  expect(await allows('10.0.0.9')).toBe(false);
});

it('blocks a connection if the look-up fails, and looks again for the next', async () => {
  const { allows, api, warnings } = await fenced();
  vi.spyOn(api, 'get').mockRejectedValueOnce(new Error('timeout'));
  expect([await allows('192.0.2.1'), await allows('192.0.2.1')]).toEqual([false, true]);
  expect(warnings[0]).toContain('could not be looked up (timeout)');
});

it('names the Service of a NodePort, and stores every node that has contacted it', async () => {
  const { allows, policy } = await fenced();
  expect(policy.evidence).toBeUndefined();
  for (const node of ['b', 'a', 'b']) await allows('10.2.0.1', 30432, node);
  expect(policy.evidence.destinations).toEqual([
    {
      address: '10.2.0.1',
      port: 30432,
      protocol: 'tcp',
      outcome: 'blocked',
      sources: ['a', 'b'],
      firstNs: 7,
      owner: 'a NodePort of the Service db.prod',
      share: 'db.prod',
    },
  ]);
  const shared = await fenced({ share: ['db.prod'] });
  expect([await shared.allows('10.2.0.1', 30432), await shared.allows('10.2.0.1', 22)]).toEqual([
    true,
    false,
  ]);
});

it("advises the run's own Service of the same name, and not share", async () => {
  const { allows, warnings } = await fenced({ own: ['db'] });
  expect(await allows('10.1.0.2')).toBe(false);
  expect(warnings[0]).toMatch(/db.prod; to reach the run's own Service, connect to the name "db"$/);
});

it('warns of a gap once, and stores it', async () => {
  const { policy, warnings } = await fenced();
  for (let i = 0; i < 2; i++) policy.reportGap('all pods', 'no NET_ADMIN');
  expect(warnings).toEqual([expect.stringMatching(/^warning: .*egress=block.*no NET_ADMIN/)]);
  expect(policy.evidence.gaps).toEqual([{ subject: 'all pods', reason: 'no NET_ADMIN' }]);
});
