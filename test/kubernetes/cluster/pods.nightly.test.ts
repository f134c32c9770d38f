/** The confined cluster treats pods as an ordinary cluster does, and gives them no way out. */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DNS_IP, NODE_IP, SERVICE_RANGE } from './configuration.ts';
import { CAN_RUN, type ConfinedCluster, SERVERS_IMAGE, SETUP_MS, titled, useCluster } from './index.ts';

const namespace = `pods-${randomUUID().slice(0, 8)}`;
const labels = { app: 'db' };
const PRINT_JSON = 'v => console.log(JSON.stringify(v))';
const SLOWLY = { interval: 1000, timeout: 120_000 };

function manifests(nodeImage: string): object {
  const ports = [{ name: 'redis', port: 6379 }];
  const service = (name: string, spec: object) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name },
    spec: { selector: labels, ports, ...spec },
  });
  const sidecar = {
    name: 'sidecar',
    image: nodeImage,
    restartPolicy: 'Always',
    command: ['sleep', 'infinity'],
    securityContext: { capabilities: { add: ['NET_ADMIN', 'NET_RAW'] } },
  };
  const redis = {
    name: 'redis',
    image: SERVERS_IMAGE,
    command: ['redis-server', '--protected-mode', 'no', '--dir', '/data', '--appendonly', 'yes'],
    securityContext: { runAsUser: 999 },
    resources: { requests: { cpu: '10m', memory: '32Mi' }, limits: { cpu: '1', memory: '256Mi' } },
    readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 },
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const pod = { shareProcessNamespace: true, initContainers: [sidecar], containers: [redis] };
  const spec = {
    serviceName: 'db',
    replicas: 2,
    podManagementPolicy: 'Parallel',
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  };
  const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db' }, spec };
  const second = service('second', { selector: { 'statefulset.kubernetes.io/pod-name': 'db-1' } });
  return { apiVersion: 'v1', kind: 'List', items: [service('db', { clusterIP: 'None' }), second, set] };
}

describe.runIf(CAN_RUN)(titled('a pod of the confined cluster'), () => {
  let cluster: ConfinedCluster;
  const kubectl = (args: string, input?: object) => cluster.kubectl(`-n ${namespace} ${args}`, input);
  const field = (object: string, name: string) => kubectl(`get ${object} -o jsonpath={.${name}}`);
  const addressOf = (pod: string) => field(`pod/${pod}`, 'status.podIP');
  const inFirst = (container: string, script: string, input = '') =>
    cluster.kubectl(
      ['-n', namespace, 'exec', '-i', 'db-0', '-c', container, '--', 'sh', '-c', script],
      input,
    );
  const resolved = async (call: string) =>
    JSON.parse(
      await inFirst('sidecar', `node -e "dns.promises.${call}.catch(e => e.code).then(${PRINT_JSON})"`),
    );
  const untilReady = () => expect.poll(() => field('sts/db', 'status.readyReplicas'), SLOWLY).toBe('2');

  beforeAll(async () => {
    cluster = await useCluster();
    await cluster.loadServersImage();
    await kubectl(`create namespace ${namespace}`);
    await kubectl('apply -f -', manifests(await cluster.loadNodeImage()));
  }, SETUP_MS);

  afterAll(() => kubectl(`delete namespace ${namespace} --ignore-not-found`));

  it('starts with resource limits and a sidecar that sees its processes', async () => {
    await untilReady();
    expect((await inFirst('sidecar', 'cat /proc/[0-9]*/comm || true')).split('\n')).toContain('redis-server');
    expect(await kubectl('logs db-0 -c redis')).toContain('Ready to accept connections');
    expect(await inFirst('sidecar', 'ls /opt/faultline/dist/src/deployments/linux')).toContain('agent.js');
  });

  it('resolves Services and pods, and nothing else', async () => {
    const addresses = [await addressOf('db-0'), await addressOf('db-1')];
    const domain = `db.${namespace}.svc.cluster.local`;
    await expect
      .poll(() => resolved(`resolve4('${domain}')`), SLOWLY)
      .toEqual(expect.arrayContaining(addresses));
    expect((await resolved("lookup('db-1.db')")).address).toBe(addresses[1]);
    expect((await resolved("lookup('second')")).address).toBe(await field('svc/second', 'spec.clusterIP'));
    expect(await resolved(`resolveSrv('_redis._tcp.${domain}')`)).toContainEqual(
      expect.objectContaining({ name: `db-1.${domain}`, port: 6379 }),
    );
    expect(await resolved("lookup('outside.invalid')")).toBe('ENOTFOUND');
  });

  it('keeps its address when it connects through a Service', async () => {
    const sender = ` addr=${await addressOf('db-0')}:`;
    await expect.poll(() => inFirst('redis', 'redis-cli -h second client info'), SLOWLY).toContain(sender);
  });

  it('can filter its own packets', async () => {
    const rule = '-A OUTPUT -p tcp -m conntrack --ctstate NEW -m multiport --dports 6379,6380 -j REJECT';
    await inFirst('sidecar', 'iptables-restore', `*filter\n${rule}\nCOMMIT\n`);
    await expect(inFirst('redis', 'redis-cli -h second ping')).rejects.toThrow('Connection refused');
    await inFirst('sidecar', 'iptables-restore', '*filter\nCOMMIT\n');
    expect(await inFirst('redis', 'redis-cli -h second ping')).toBe('PONG');
  });

  it('has only a link to the node, whose routes all end in the cluster', async () => {
    const linksOf = (json: string) => JSON.parse(json).filter(({ flags }) => flags.includes('UP'));
    const own = linksOf(await inFirst('sidecar', 'ip -json link'));
    expect(own.map(({ ifname }) => ifname)).toEqual(['lo', 'eth0']);

    const onNode = async (command: string) =>
      (await execa('nsenter', [`--net=${cluster.networkNamespace()}`, ...command.split(' ')])).stdout;
    const [loopback, ...links] = linksOf(await onNode('ip -json -details link'));
    expect(loopback.ifname).toBe('lo');
    expect(links.map(({ ifindex }) => ifindex)).toContain(own[1].link_index);
    for (const { linkinfo } of links) expect(linkinfo.info_kind).toBe('veth');
    const routes = JSON.parse(await onNode('ip -json -4 route show table all'));
    const others = routes.filter(({ dst }) => !/^(127\.|10\.201\.\d+\.\d+$)/.test(dst));
    expect(others.map(({ dst, dev }) => `${dst} ${dev}`).sort()).toEqual(
      [NODE_IP, DNS_IP, SERVICE_RANGE].map((dst) => `${dst} lo`).sort(),
    );
    expect(routes.filter(({ gateway }) => gateway !== undefined)).toEqual([]);
    expect(await onNode('ip -6 route show default')).toBe('');
  });

  it('keeps its volume when it is evicted', async () => {
    await inFirst('redis', 'redis-cli set kept yes');
    const uid = await field('pod/db-0', 'metadata.uid');
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'db-0' } };
    await kubectl(`create --raw /api/v1/namespaces/${namespace}/pods/db-0/eviction -f -`, eviction);
    await expect.poll(() => field('pod/db-0', 'metadata.uid'), SLOWLY).not.toBe(uid);
    await expect.poll(() => inFirst('redis', 'redis-cli get kept'), SLOWLY).toBe('yes');
  });

  it("is subject to RBAC and to its namespace's Pod Security level", async () => {
    const kubeconfig = await cluster.kubeconfigOf(namespace, 'default');
    await expect(kubectl(`--kubeconfig=${kubeconfig} get pods`)).rejects.toThrow('Forbidden');
    await kubectl(`label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted`);
    await expect
      .poll(() => kubectl(`run root --image=${SERVERS_IMAGE} --dry-run=server`).catch(String))
      .toContain('violates PodSecurity');
  });

  it('loses its volume with its namespace', async () => {
    const volume = await field('pvc/data-db-0', 'spec.volumeName');
    expect(volume).toBe(`pvc-${await field('pvc/data-db-0', 'metadata.uid')}`);
    const directory = path.join(cluster.directory, 'var/lib/volumes', volume);
    expect(existsSync(directory)).toBe(true);
    await kubectl(`delete namespace ${namespace}`);
    await expect.poll(() => kubectl(`get pv ${volume} --ignore-not-found`), SLOWLY).toBe('');
    expect(existsSync(directory)).toBe(false);
  });
});
