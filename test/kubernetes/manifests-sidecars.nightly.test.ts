/** What only a real cluster can show of the agents in a user's pods: Services, the kubelet, and /proc. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { CLIENTS } from '../../src/core/cluster.ts';
import { RunNamespace } from '../../src/deployments/kubernetes/namespace.ts';
import { conditionOf } from '../../src/deployments/kubernetes/objects.ts';
import { AGENT_CONTAINER } from '../../src/deployments/kubernetes/own-pods.ts';
import { RELAY_POD } from '../../src/deployments/kubernetes/relay.ts';
import { withAssertionOutput, withSidecar } from '../../src/deployments/kubernetes/sidecars/injection.ts';
import { READY_FILE } from '../../src/deployments/kubernetes/sidecars/protocol.ts';
import { SidecarAgents } from '../../src/deployments/kubernetes/sidecars/sidecar-agents.ts';
import type { BackendSpec } from '../../src/deployments/linux/backend.ts';
import { PAUSE_IMAGE } from './cluster/configuration.ts';
import { CAN_RUN, SERVERS_IMAGE, SETUP_MS, titled, useCluster } from './cluster/index.ts';

const SOON = { interval: 100, timeout: 60_000 };
/** How long a message must stay away to count as blocked. */
const SILENCE_MS = 1000;
const NEEDS = ['net.partition', 'net.shape', 'net.reset', 'net.drop', 'net.dns', 'net.clients'];
const TEMPLATE = '/opt/antithesis/test/v1/main';
const REPORT = (name: string) => `echo '{"${name}":true}' >> "$ANTITHESIS_SDK_LOCAL_OUTPUT"`;
const FILES = {
  'peer.mjs': readFileSync(new URL('./fixtures/pod-peer.mjs', import.meta.url), 'utf8'),
  parallel_driver_fails: `#!/bin/sh\n${REPORT('command')}\necho "$0 $(id -u) $OWN"\necho error >&2\nprintf last\nexit 3\n`,
  parallel_driver_hangs: '#!/bin/sh\nenv -i sleep 4001 &\n(setsid sleep 4002 &)\necho started\nwait\n',
  anytime_daemon: '#!/bin/sh\nsleep 4003 &\nexit 3\n',
  anytime_quiet: '#!/bin/sh\n"$ANTITHESIS_STOP_FAULTS" 0\n',
};
/** The image of this command has a single static program, which prints its usage for this option. */
const STATIC_FILES = { anytime_static: '#!/pause -h\n' };

let namespace: RunNamespace;
let agents: SidecarAgents;
let spec: BackendSpec;
/** While it is set, no agent receives anything from the control process. */
let isSilent = false;
const logs: string[] = [];
const failures: unknown[] = [];
const peers = new Map<string, (...call: unknown[]) => Promise<unknown>>();
const clusterIps = new Map<string, string>();

const podOf = (name: string) => namespace.pods.all.find(({ metadata }) => metadata.name === name)!;
const isReady = (name: string) => podOf(name) && conditionOf(podOf(name), 'Ready')?.status === 'True';
const untilReady = (name: string) => vi.waitUntil(() => isReady(name), SOON);
const at = (pod: string, ...call: unknown[]) => peers.get(pod)!(...call);
const arrivals = (pod: string, message: string) => at(pod, 'arrivals', message) as Promise<number[]>;
const hasArrived = async (pod: string, message: string) => (await arrivals(pod, message)).length > 0;
const untilArrived = (pod: string, message: string) => vi.waitUntil(() => hasArrived(pod, message), SOON);
const create = (kind: string, name: string, fields: object, apiVersion = 'v1') =>
  namespace.create({ apiVersion, kind, ...fields, metadata: { name, ...fields.metadata } });
const command = (service: string, name: string) => ({ service, template: 'main', command: name });

async function shell(pod: string, script: string): Promise<string> {
  return text((await namespace.exec({ pod, container: 'app', command: ['sh', '-c', script] })).output);
}

/** The state of each process of the pod that has this argument. */
async function statesOf(pod: string, argument: number): Promise<string> {
  const script = `for p in /proc/[0-9]*; do grep -qzx ${argument} $p/cmdline && cut -d' ' -f3 $p/stat; done`;
  return (await shell(pod, script)).replaceAll('\n', '');
}

function podSpec(script: string, more: object = {}) {
  const app = {
    name: 'app',
    image: SERVERS_IMAGE,
    command: ['sh', '-c', script],
    env: [{ name: 'OWN', value: 'own' }],
    volumeMounts: [{ name: 'files', mountPath: TEMPLATE }],
    ...more,
  };
  return {
    containers: [app],
    securityContext: {
      runAsUser: 999,
      runAsNonRoot: true,
      sysctls: [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }],
    },
    terminationGracePeriodSeconds: 10,
    volumes: ['files', 'static'].map((name) => ({ name, configMap: { name, defaultMode: 0o755 } })),
  };
}

function createPod(name: string, node: string, pod = podSpec(SERVER, PROBED)) {
  return create('Pod', name, withSidecar({ metadata: { labels: { node } }, spec: pod }, spec));
}

const SERVER = `trap '${REPORT('last').replaceAll("'", "'\\''")}; exit' TERM
  redis-server --protected-mode no --save '' & sleep 4000 & wait`;
const PROBED = { readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1, failureThreshold: 2 } };

async function startPeer(pod: string): Promise<void> {
  await untilReady(pod);
  const request = { pod, container: 'app', command: ['node', `${TEMPLATE}/peer.mjs`], hasInput: true };
  const { input, output } = await namespace.exec(request);
  const lines = createInterface({ input: output })[Symbol.asyncIterator]();
  peers.set(pod, async (...call) => {
    input.write(`${JSON.stringify(call)}\n`);
    return JSON.parse((await lines.next()).value);
  });
  await at(pod, 'closeAll');
}

/** Opens a connection, and resolves to its name. */
async function open(from: string, to: string, route: string, port = 7000): Promise<string> {
  const name = randomUUID();
  await at(from, 'open', name, route === 'a Service' ? clusterIps.get(to) : podOf(to).status!.podIP, port);
  await untilArrived(to, name);
  return name;
}

async function send(from: string, connection: string): Promise<{ message: string; sentMs: number }> {
  const message = randomUUID();
  return { message, sentMs: (await at(from, 'send', connection, message)) as number };
}

async function expectBlocked(to: string, message: string): Promise<void> {
  await sleep(SILENCE_MS);
  expect(await arrivals(to, message)).toEqual([]);
}

async function muffledExec(request) {
  const process = await namespace.exec(request);
  const input = new PassThrough().on('end', () => process.input.end());
  input.on('data', (bytes) => isSilent || process.input.write(bytes));
  return { ...process, input };
}

/** Creates a namespace with the given Pod Security level, and its agents. */
async function setUp(needs: readonly string[], level: string): Promise<void> {
  const cluster = await useCluster();
  await cluster.loadServersImage();
  vi.stubEnv('KUBECONFIG', cluster.kubeconfig);
  const events = {
    onLog: (node, line) => logs.push(`${node} ${line}`),
    onFailure: (error) => failures.push(error),
    onSpared: () => {},
  };
  const namespaceLabels = { 'pod-security.kubernetes.io/enforce': level };
  const kubernetes = { context: cluster.context, agentImage: await cluster.loadNodeImage(), namespaceLabels };
  const runDir = mkdtempSync(path.join(tmpdir(), 'faultline-sidecars-'));
  spec = { token: randomUUID(), runDir, needs, kubernetes, events };
  namespace = await RunNamespace.create(spec);
  const { pods, signal } = namespace;
  const placement = {
    nodes: ['a', 'b', 'c'],
    podsOf: (node) => pods.all.filter(({ metadata }) => metadata.labels?.node === node).reverse(),
    onChange: (listener) => pods.onChange(listener),
  };
  // As in a run, the faults act beside the fence. Here it holds every connection for a decision.
  const rules = level === 'baseline' ? undefined : { inside: [], mayBlock: true };
  const fence = { rulesFor: () => rules, egress: { allows: async () => true } };
  agents = new SidecarAgents({ fence, namespace: { pods, signal, exec: muffledExec }, spec, placement });
  await create('ConfigMap', 'files', { data: FILES });
  await create('ConfigMap', 'static', { data: STATIC_FILES });
}

async function tearDown(): Promise<void> {
  await agents?.close();
  await namespace?.remove();
  vi.unstubAllEnvs();
  if (spec !== undefined) rmSync(spec.runDir, { recursive: true, force: true });
}

describe.runIf(CAN_RUN)(titled("the agents in a user's pods"), { timeout: 180_000 }, () => {
  beforeAll(async () => {
    await setUp(NEEDS, 'privileged');
    for (const node of ['a', 'b']) {
      const ports = ['TCP', 'UDP'].map((protocol) => ({
        name: protocol.toLowerCase(),
        protocol,
        port: 7000,
      }));
      const service = { spec: { selector: { node }, ports, publishNotReadyAddresses: true } };
      clusterIps.set(node, (await create('Service', node, service)).spec.clusterIP);
      await createPod(node, node);
    }
    await create('Pod', RELAY_POD, { spec: podSpec('exec sleep infinity') });
    await Promise.all(['a', 'b', RELAY_POD].map(startPeer));
  }, SETUP_MS);

  afterEach(async () => {
    isSilent = false;
    await agents.heal();
    await Promise.all([...peers.keys()].map((pod) => at(pod, 'closeAll')));
    expect(failures.splice(0)).toEqual([]);
  });

  afterAll(tearDown, SETUP_MS);

  describe.each(['a Service', "the pod's address"])('on a connection from a to b through %s', (route) => {
    describe.each([
      ['a', 'b'],
      ['b', 'a'],
    ])('from %s to %s', (from, to) => {
      const links = [{ from, to }];

      it('a cut blocks only that direction, until it is healed', async () => {
        const [forth, back] = [await open('a', 'b', route), await open('a', 'b', route)];
        await agents.faults.net.cut(links);
        const { message } = await send(from, forth);
        await untilArrived(from, (await send(to, back)).message);
        await expectBlocked(to, message);
        expect((await agents.faults.net.heal()).count).toBeGreaterThan(0);
        await untilArrived(to, message);
      });

      it('a delay applies once', async () => {
        const connection = await open('a', 'b', route);
        const { evidence } = await agents.faults.net.shape(links, { delayMs: 3000 });
        expect(evidence).toEqual({ links: 1, via: 'nfqueue' });
        const { message, sentMs } = await send(from, connection);
        await untilArrived(to, message);
        expect(Math.floor(((await arrivals(to, message))[0]! - sentMs) / 3000)).toBe(1);
        expect((await agents.faults.net.unshape()).evidence.delayed).toBeGreaterThan(0);
      });

      it('packets are lost and duplicated', async () => {
        const [forth, back] = [await open('a', 'b', route), await open('a', 'b', route)];
        await agents.faults.net.shape(links, { duplicateRatio: 1 });
        await untilArrived(to, (await send(from, forth)).message);
        expect((await agents.faults.net.unshape()).evidence.doubled).toBeGreaterThan(0);
        await agents.faults.net.shape(links, { lossRatio: 1 });
        const { message } = await send(from, forth);
        await untilArrived(from, (await send(to, back)).message);
        await expectBlocked(to, message);
        expect((await agents.faults.net.unshape()).evidence.lost).toBeGreaterThan(0);
        await untilArrived(to, message);
      });

      it('a reset reaches both ends', async () => {
        const connection = await open('a', 'b', route);
        expect((await agents.faults.connections.reset(links)).count).toBe(1);
        for (const pod of ['a', 'b'])
          await expect.poll(() => at(pod, 'error', connection), SOON).toBe('ECONNRESET');
      });

      it('a dropped connection is silent, and is reset after the fault', async () => {
        const connection = await open('a', 'b', route);
        expect((await agents.faults.connections.drop(links)).count).toBe(1);
        await expectBlocked(to, (await send(from, connection)).message);
        await open('a', 'b', route);
        expect(await at(from, 'error', connection)).toBeNull();
        await agents.faults.connections.stopDrops();
        await expect.poll(() => at(from, 'error', connection), SOON).toBe('ECONNRESET');
      });
    });

    it('a response is reset', async () => {
      await agents.faults.connections.resetResponses([{ from: 'b', to: 'a' }]);
      const connection = await open('a', 'b', route);
      const { message } = await send('b', connection);
      await expect.poll(() => at('a', 'error', connection), SOON).toBe('ECONNRESET');
      expect(await arrivals('a', message)).toEqual([]);
      expect((await agents.faults.connections.stopResets()).count).toBe(1);
    });
  });

  it("a cut drops a Service's UDP replies, and their sender does not notice", async () => {
    await agents.faults.net.cut([{ from: 'b', to: 'a' }]);
    await at('a', 'datagram', 'request', clusterIps.get('b'));
    await untilArrived('b', 'request');
    expect(await at('b', 'replyTo', 'request', 'lost reply')).toBeNull();
    await expectBlocked('a', 'lost reply');
    expect((await agents.faults.net.heal()).count).toBeGreaterThan(0);
    await at('b', 'replyTo', 'request', 'reply');
    await untilArrived('a', 'reply');
  });

  it('a datagram to a Service arrives twice', async () => {
    await agents.faults.net.shape([{ from: 'a', to: 'b' }], { duplicateRatio: 1 });
    await at('a', 'datagram', 'twice', clusterIps.get('b'));
    await expect.poll(() => arrivals('b', 'twice'), { timeout: 10_000 }).toHaveLength(2);
  });

  it('a cut of port 22 blocks only that port', async () => {
    const [ssh, other] = [await open('a', 'b', 'its address', 22), await open('a', 'b', 'a Service')];
    await agents.faults.net.cut([{ from: 'a', to: 'b', port: 22 }]);
    const { message } = await send('a', ssh);
    await untilArrived('b', (await send('a', other)).message);
    await expectBlocked('b', message);
  });

  it("faults of the clients spare the other nodes, DNS and the kubelet's probes", async () => {
    const connection = await open(RELAY_POD, 'b', 'a Service');
    const links = [
      { from: CLIENTS, to: 'b' },
      { from: 'b', to: CLIENTS },
    ];
    await agents.faults.net.cut(links);
    await agents.faults.net.shape(links, { lossRatio: 1 });
    const [request, response] = [await send(RELAY_POD, connection), await send('b', connection)];
    await open('a', 'b', 'a Service');
    expect(await at('b', 'resolve', `a.${namespace.name}.svc.cluster.local`)).toEqual([clusterIps.get('a')]);
    await sleep(5000);
    expect(isReady('b')).toBe(true);
    expect(await arrivals('b', request.message)).toEqual([]);
    expect(await arrivals(RELAY_POD, response.message)).toEqual([]);
    await agents.heal();
    expect((await agents.faults.connections.reset(links)).count).toBe(1);
  });

  it("a DNS fault fails the lookups of one node at the cluster's resolver", async () => {
    const name = `b.${namespace.name}.svc.cluster.local`;
    await agents.faults.dns.fail(['a'], 'servfail');
    expect(await at('a', 'resolve', name)).toBe('ESERVFAIL');
    expect(await at('b', 'resolve', name)).toEqual([clusterIps.get('b')]);
    expect((await agents.faults.dns.heal(['a'])).count).toBeGreaterThan(0);
    expect(await at('a', 'resolve', name)).toEqual([clusterIps.get('b')]);
  });

  it('a cut and a pause heal by themselves when the control process falls silent', async () => {
    const connection = await open('a', 'b', 'a Service');
    await agents.faults.net.cut([{ from: 'a', to: 'b' }]);
    const { message } = await send('a', connection);
    await expectBlocked('b', message);
    expect(await agents.pause('a')).toBeGreaterThan(1);
    expect(agents.commands.isUp('a')).toBe(false);
    expect(await statesOf('a', 4000)).toBe('T');
    isSilent = true;
    await expect.poll(() => statesOf('a', 4000), { ...SOON, interval: 1000 }).toBe('S');
    await untilArrived('b', message);
  });

  it('a new pod is cut off from its first packet, and its last assertion and counts outlive it', async () => {
    await agents.faults.net.cut([{ from: 'c', to: 'b' }]);
    const ping = (node: string) => `redis-cli -h ${podOf(node).status!.podIP} ping`;
    const datagram = `dgram.createSocket("udp4").send("first", 7000, "${clusterIps.get('b')}", process.exit)`;
    const first = `node -e '${datagram}'; echo "{\\"pings\\":\\"$(timeout 2 ${ping('b')})/$(${ping('a')})\\"}"`;
    await createPod(
      'c-1',
      'c',
      podSpec(`{ ${first}; } >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl; ${SERVER}`, PROBED),
    );
    await untilReady('c-1');
    await expect.poll(() => logs, SOON).toContain('c {"pings":"/PONG"}');
    expect(await arrivals('b', 'first')).toEqual([]);

    await agents.faults.dns.fail(['c'], 'nxdomain');
    await shell('c-1', 'getent hosts b');
    await namespace.api.delete(namespace.path('Pod', 'c-1'));
    await vi.waitUntil(() => podOf('c-1') === undefined, SOON);
    expect(logs).toContain('c {"last":true}');
    expect((await agents.faults.dns.heal(['c'])).count).toBeGreaterThan(0);
    expect(await agents.kill('c')).toBeNull();
  });

  it("a Job completes, and its assertions are reported under the Job's name", async () => {
    const template = withAssertionOutput(
      { spec: { ...podSpec(REPORT('job')), restartPolicy: 'Never' } },
      spec,
      true,
    );
    await create('Job', 'seed', { spec: { template } }, 'batch/v1');
    await vi.waitUntil(() => namespace.pods.all.some(({ status }) => status?.phase === 'Succeeded'), SOON);
    expect(logs).toContain('seed {"job":true}');
  });

  describe('a test command', () => {
    const run = async (name: string, stop = new AbortController().signal, onLine = (_: string) => {}) => {
      const lines: string[] = [];
      const exitCode = await agents.commands.execute(command('c', name), stop, (line) => {
        lines.push(line);
        onLine(line);
      });
      return { exitCode, lines };
    };

    beforeAll(async () => {
      const pod = podSpec('sleep 4000 & wait');
      const volumeMounts = [{ name: 'static', mountPath: TEMPLATE }];
      pod.containers.push({ name: 'bare', image: PAUSE_IMAGE, volumeMounts });
      await createPod('c-2', 'c', pod);
      await untilReady('c-2');
    }, SETUP_MS);

    it('is found in the ConfigMap of each container', async () => {
      const names = [
        'anytime_daemon',
        'anytime_quiet',
        'parallel_driver_fails',
        'parallel_driver_hangs',
        'anytime_static',
      ];
      expect(await agents.findCommands('c')).toEqual(names.map((name) => command('c', name)));
    });

    it("runs with its container's user and environment", async () => {
      const { exitCode, lines } = await run('parallel_driver_fails');
      expect(exitCode).toBe(3);
      expect(lines.sort()).toEqual([`${TEMPLATE}/parallel_driver_fails 999 own`, 'error', 'last']);
      expect(logs).toContain('c {"command":true}');
    });

    it('runs in an image without a shell or a C library', async () => {
      const { exitCode, lines } = await run('anytime_static');
      expect({ exitCode, output: lines.join() }).toEqual({
        exitCode: 0,
        output: expect.stringMatching(/usage/),
      });
    });

    it('ends although a process that it has left behind keeps its output open', async () => {
      expect((await run('anytime_daemon', AbortSignal.timeout(20_000))).exitCode).toBe(3);
      expect(await statesOf('c-2', 4003)).toBe('S');
    });

    it('can ask for a quiet period', async () => {
      const connection = await open('a', 'b', 'a Service');
      await agents.faults.net.cut([{ from: 'a', to: 'b' }]);
      expect((await run('anytime_quiet')).exitCode).toBe(0);
      await untilArrived('b', (await send('a', connection)).message);
    });

    it('is stopped with its descendants', async () => {
      const stop = new AbortController();
      expect((await run('parallel_driver_hangs', stop.signal, () => stop.abort())).exitCode).toBeNull();
      const states = await Promise.all([4000, 4001, 4002].map((each) => statesOf('c-2', each)));
      expect(states).toEqual(['S', '', '']);
    });

    it('dies with its container, which the kubelet restarts beside the same sidecar', async () => {
      let killed: Promise<number | null> | undefined;
      const { exitCode } = await run('parallel_driver_hangs', undefined, () => {
        killed = agents.kill('c');
      });
      expect(exitCode).toBeNull();
      expect(await killed).toBeGreaterThan(1);
      expect(agents.commands.isUp('c')).toBe(false);
      await vi.waitUntil(() => agents.commands.isUp('c'), SOON);
      const { containerStatuses, initContainerStatuses } = podOf('c-2').status!;
      expect(containerStatuses!.map(({ lastState }) => lastState?.terminated?.exitCode)).toEqual([137, 137]);
      expect(initContainerStatuses![0]!.restartCount).toBe(0);
      expect((await run('parallel_driver_fails')).exitCode).toBe(3);
    });

    it('dies with a pod that is deleted by force', async () => {
      const remove = () => namespace.api.delete(namespace.path('Pod', 'c-2'), { gracePeriodSeconds: 0 });
      expect((await run('parallel_driver_hangs', undefined, remove)).exitCode).toBeNull();
    });
  });

  it('a pause ends on request, and when the agents are closed', async () => {
    const pid = await agents.pause('a');
    expect(await agents.resume('a')).toBe(pid);
    expect(await statesOf('a', 4000)).toBe('S');
    await agents.pause('a');
    expect(await statesOf('a', 4000)).toBe('T');
    await agents.close();
    expect(await statesOf('a', 4000)).toBe('S');
  });
});

describe.runIf(CAN_RUN)(titled('an agent at the Pod Security level baseline'), { timeout: 180_000 }, () => {
  beforeAll(async () => {
    await setUp(['process.kill', 'process.pause'], 'baseline');
    await createPod('a', 'a');
    await untilReady('a');
  }, SETUP_MS);

  afterAll(tearDown, SETUP_MS);

  it('pauses and kills the containers', async () => {
    expect(await agents.findCommands('a')).toEqual([]);
    const pid = await agents.pause('a');
    expect(await statesOf('a', 4000)).toBe('T');
    expect(await agents.kill('a')).toBe(pid);
    await vi.waitUntil(() => agents.commands.isUp('a'), SOON);
    expect(podOf('a').status!.containerStatuses![0]!.lastState?.terminated?.exitCode).toBe(137);
    expect(failures).toEqual([]);
  });

  it('fails the run if it dies', async () => {
    const command = ['sh', '-c', `kill -KILL $(cat ${READY_FILE})`];
    await namespace.exec({ pod: 'a', container: AGENT_CONTAINER, command });
    await expect.poll(() => failures, SOON).toMatchObject([{ code: 'agent-lost' }]);
  });
});
