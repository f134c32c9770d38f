/**
 * A run beside the user's real application, from the same manifests, and with only the documented
 * permissions. The application stays as it is, however the run ends.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { ROLE_FILE } from '../../src/deployments/kubernetes/permissions.ts';
import { User } from '../cli/user.ts';
import {
  CAN_RUN,
  type ConfinedCluster,
  SERVERS_IMAGE,
  SETUP_MS,
  titled,
  useCluster,
} from './cluster/index.ts';

const ROOT = path.join(import.meta.dirname, '../..');
const TIMEOUT_MS = 600_000;
const EVENTUALLY = { timeout: 300_000, interval: 500 };
const REAL = `shop-${randomUUID().slice(0, 8)}`;
const READS = ['get', 'list', 'watch'];

const example = (name) => readFileSync(path.join(ROOT, 'examples/kubernetes/redis', name), 'utf8');
/** A Job that writes to Redis under its full name, which in a copy would still be the real one's. */
const SEED_JOB = `
apiVersion: batch/v1
kind: Job
metadata:
  name: seed
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: seed
          image: redis:7
          command: [sh, -c, 'until redis-cli -h redis.${REAL}.svc.cluster.local incr seeded; do sleep 1; done']
`;
const MANIFESTS = [example('redis.yaml'), example('append-only.yaml'), SEED_JOB]
  .join('\n---\n')
  .replace(/image: .*/g, `image: ${SERVERS_IMAGE}`)
  .replace(/^metadata:\n/gm, `metadata:\n  namespace: ${REAL}\n`);

function userWith(...faults) {
  return new User({
    'app.yaml': MANIFESTS,
    'target.yaml': example('target.yaml').replace(/^manifests: .*/m, 'manifests: app.yaml'),
    'faults.yaml': faults.map((each) => `- { ${each} }\n`).join(''),
  });
}

describe.runIf(CAN_RUN)(titled('beside a real application'), { timeout: TIMEOUT_MS }, () => {
  let cluster: ConfinedCluster;
  let on = '';
  let before = {};

  /** Any change of an object changes its resource version. */
  async function application() {
    const kinds = 'statefulsets,pods,services,configmaps,persistentvolumeclaims,jobs';
    const { items } = JSON.parse(await cluster.kubectl(`-n ${REAL} get ${kinds} -o json`));
    const redis = (command) => cluster.kubectl(`-n ${REAL} exec redis-0 -- redis-cli ${command}`);
    return {
      objects: items.map(({ kind, metadata }) => `${kind} ${metadata.name} ${metadata.resourceVersion}`),
      data: [await redis('keys *'), await redis('get seeded')],
    };
  }

  /** The namespaces in which the runner has changed something, or tried to. */
  function writtenNamespaces() {
    const writes = cluster
      .requestsOf(REAL, 'runner')
      .filter(({ verb, requestURI }) => !READS.includes(verb) || requestURI.includes('/exec?'))
      .filter(({ objectRef }) => objectRef.resource !== 'selfsubjectaccessreviews');
    return [...new Set(writes.map(({ objectRef }) => objectRef.namespace ?? objectRef.name))];
  }

  async function expectUnharmed() {
    expect(await application()).toEqual(before);
    expect(writtenNamespaces().filter((name) => !/^faultline-[0-9a-f]{8}$/.test(name))).toEqual([]);
  }

  const phaseOf = (namespace) =>
    cluster.kubectl(`get namespace ${namespace} --ignore-not-found -o jsonpath={.status.phase}`);

  /** Resolves when Redis is paused. The client's check, which would have a namespace of its own, is off. */
  async function startPausedRun() {
    const user = userWith('at: 1, fault: pause, for: 500');
    user.write('target.yaml', user.read('target.yaml').replace('  set:\n', '$&    check: false\n'));
    const control = user.start(`test target.yaml ${on} --schedule faults.yaml --rate 20 -t 550`);
    const namespace = await vi.waitFor(() => {
      const { resources } = JSON.parse(user.read('runs', user.runs()[0], 'running.json'));
      return `faultline-${resources[0].run}`;
    }, EVENTUALLY);
    const states = () =>
      cluster.kubectl([
        '-n',
        namespace,
        'exec',
        'redis-0',
        '-c',
        'faultline',
        '--',
        'sh',
        '-c',
        'cat /proc/[0-9]*/stat || true',
      ]);
    const paused = vi.waitFor(async () => expect(await states()).toContain('(redis-server) T'), EVENTUALLY);
    const earlyEnd = await Promise.race([
      paused.then(() => {}),
      control.then(({ stdout, stderr }) => stdout + stderr),
    ]);
    expect(earlyEnd).toBeUndefined();
    return { user, control, namespace, states };
  }

  beforeAll(async () => {
    cluster = await useCluster();
    on = `--context ${cluster.context} --agent-image ${await cluster.loadNodeImage()} --seed 1 --no-report`;
    await cluster.loadServersImage();
    await cluster.kubectl(`create namespace ${REAL}`);
    await cluster.kubectl('apply -f -', MANIFESTS);
    await cluster.kubectl(`apply -f ${path.join(ROOT, ROLE_FILE)}`);
    for (const account of ['runner', 'visitor'])
      await cluster.kubectl(`-n ${REAL} create serviceaccount ${account}`);
    for (const role of ['faultline-runner', 'faultline-manifests'])
      await cluster.kubectl(
        `create clusterrolebinding ${REAL}-${role} --clusterrole=${role} --serviceaccount=${REAL}:runner`,
      );
    await cluster.kubectl(`-n ${REAL} wait --for=condition=Complete job/seed --timeout=300s`);
    await vi.waitFor(
      async () => {
        const previous = before;
        before = await application();
        expect(before).toEqual(previous);
      },
      { ...EVENTUALLY, interval: 5000 },
    );
    expect(before.data).toEqual(['seeded', '1']);
    vi.stubEnv('KUBECONFIG', await cluster.kubeconfigOf(REAL, 'runner'));
    return async () => {
      vi.unstubAllEnvs();
      await cluster.kubectl(`delete clusterrolebinding ${REAL}-faultline-runner ${REAL}-faultline-manifests`);
      await cluster.kubectl(`delete namespace ${REAL} --wait=false`);
    };
  }, SETUP_MS);

  it('a run with every fault of pods changes nothing outside its namespace, and removes that', async () => {
    const faults = ['kill', 'pod-delete', 'pod-evict', 'rollout'];
    const user = userWith(...faults.map((fault, i) => `at: ${1 + 3 * i}, fault: ${fault}, for: 1`));
    const { stdout, stderr, exitCode } = await user.run(
      `test target.yaml ${on} --schedule faults.yaml --rate 20 -t 12`,
    );
    expect(exitCode, stdout + stderr).toBe(0);
    await expectUnharmed();
    expect(writtenNamespaces()).not.toEqual([]);
    for (const namespace of writtenNamespaces()) expect(await phaseOf(namespace)).not.toBe('Active');
    expect(
      cluster.requestsOf(REAL, 'runner').filter(({ responseStatus }) => responseStatus?.code === 403),
    ).toEqual([]);
  });

  it('after kill -9 of faultline, the watchdog removes the namespace', async () => {
    const { control, namespace } = await startPausedRun();
    control.kill('SIGKILL');
    await vi.waitFor(async () => expect(await phaseOf(namespace)).not.toBe('Active'), EVENTUALLY);
    await expectUnharmed();
  });

  it('without the watchdog the fault still heals, and heal removes the namespace from elsewhere', async () => {
    const { user, control, namespace, states } = await startPausedRun();
    const heal = async () => (await new User().run(`heal --context ${cluster.context}`)).stdout;
    expect(await heal()).toMatch(new RegExp(`${namespace} .*left alone`));
    const { processes } = JSON.parse(user.read('runs', user.runs()[0], 'running.json'));
    process.kill(processes.find(({ name }) => name === 'guardian').pid, 'SIGKILL');
    control.kill('SIGKILL');
    await control;
    await vi.waitFor(async () => expect(await states()).toMatch(/\(redis-server\) [RS]/), EVENTUALLY);
    expect(await phaseOf(namespace)).toBe('Active');
    expect(await heal()).toContain(`removed the namespace ${namespace}`);
    expect(await phaseOf(namespace)).not.toBe('Active');
    await expectUnharmed();
  });

  it.each(['raft', 'app.yaml'])('%s is rejected where Pod Security forbids the agent', async (target) => {
    const labels = '--namespace-labels pod-security.kubernetes.io/enforce=baseline';
    const { stderr, exitCode } = await userWith().run(
      `test ${target} --on kubernetes ${on} --nemesis partition ${labels}`,
    );
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('Pod Security level "baseline"')]);
  });

  it('an image without faultline is rejected', async () => {
    const other = on.replace(/--agent-image \S+/, `--agent-image ${SERVERS_IMAGE}`);
    const { stderr, exitCode } = await userWith().run(`test raft --nodes 1 --on kubernetes ${other}`);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('is not the node image of faultline')]);
  });

  it('a user without permissions is told which are missing', async () => {
    vi.stubEnv('KUBECONFIG', await cluster.kubeconfigOf(REAL, 'visitor'));
    const { stderr, exitCode } = await userWith().run(`test app.yaml ${on} --nemesis pod-evict`);
    expect([exitCode, stderr]).toEqual([
      254,
      expect.stringMatching(/namespaces \(create.*pods\/eviction \(create\)/),
    ]);
  });
});
