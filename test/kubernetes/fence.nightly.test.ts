/** Pods compute the addresses of another namespace, on a cluster that enforces no NetworkPolicy. */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { object, service, workload } from '../../src/deployments/kubernetes/manifests/testing/samples.ts';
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

const SUFFIX = randomUUID().slice(0, 8);
const REAL = `real-${SUFFIX}`;
const BASELINE = '--namespace-labels pod-security.kubernetes.io/enforce=baseline';
const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const REDIS = 'exec redis-server --protected-mode no --save ""';
const TARGET = `manifests: app.json
share: [open.${REAL}]
clientService: app
clients: { set: { check: false, redis: { add: 'SADD s{key} {value}', read: 'SMEMBERS s{key}' } } }`;

const list = (items) => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
const shell = (script, name = 'main') => ({ name, image: SERVERS_IMAGE, command: ['sh', '-c', script] });

function server(name, script = REDIS, pod = {}) {
  const container = { ...shell(script), readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 } };
  const spec = { selector: { matchLabels: { app: name } } };
  return [workload('Deployment', name, { container, pod, spec }), service(name, { ports: [{ port: 6379 }] })];
}

describe.runIf(CAN_RUN)(titled('the fence'), { timeout: 600_000 }, () => {
  let cluster: ConfinedCluster;
  let on = '';
  let podIp = '';

  const redis = (name, command) => cluster.kubectl(`-n ${REAL} exec deploy/${name} -- redis-cli ${command}`);
  const writers = async (name) => (await redis(name, 'keys *')).split('\n').filter(Boolean).sort();
  /** Writes to `db` by its Service and its pod. The last write, to the shared `open`, proves the attempt. */
  const write = (who) =>
    `n=real; n=$n-${SUFFIX}; for h in db.$n ${podIp} open.$n; do redis-cli -h $h incr ${who}; done`;

  /** A Job that creates a pod through the API server, and waits until that pod has written. */
  function operator() {
    const made = workload('Pod', 'made', {
      container: shell('true'),
      pod: { restartPolicy: 'Never', initContainers: [shell(write('made'), 'init')] },
    });
    const create = `fetch('https://' + process.env.KUBERNETES_SERVICE_HOST + '/api/v1/namespaces/$(cat ${ACCOUNT}/namespace)/pods', {
      method: 'POST', body: atob('${btoa(JSON.stringify(made))}'),
      headers: { authorization: 'Bearer $(cat ${ACCOUNT}/token)', 'content-type': 'application/json' },
    }).then((response) => process.exit(response.ok ? 0 : 1))`;
    const script = `${write('job')}; NODE_EXTRA_CA_CERTS=${ACCOUNT}/ca.crt node -e "${create}" || exit 1
      until redis-cli -h open.$n exists made | grep -q 1; do sleep 1; done`;
    return [
      workload('Job', 'operator', {
        container: shell(script),
        pod: { restartPolicy: 'Never' },
        spec: { backoffLimit: 0 },
      }),
      object('Role', 'pods', { rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['create'] }] }),
      object('RoleBinding', 'pods', {
        roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'pods' },
        subjects: [{ kind: 'ServiceAccount', name: 'default' }],
      }),
    ];
  }

  async function run(objects, options, expectedExitCode = 0) {
    const faults = ['dns', 'pod-delete', 'partition'].map((fault, i) => ({
      at: 1 + 3 * i,
      fault,
      on: ['writer'],
      for: 2,
    }));
    const user = new User({
      'app.json': list(objects),
      'target.yaml': TARGET,
      'faults.yaml': JSON.stringify(faults),
    });
    const { stdout, stderr, exitCode } = await user.run(`test target.yaml ${on} ${options}`);
    expect(exitCode, stdout + stderr).toBe(expectedExitCode);
    return stderr + stdout;
  }

  beforeAll(async () => {
    cluster = await useCluster();
    on = `--context ${cluster.context} --agent-image ${await cluster.loadNodeImage()} --seed 1 --rate 20 --no-report`;
    await cluster.loadServersImage();
    await cluster.kubectl(`create namespace ${REAL}`);
    await cluster.kubectl(`-n ${REAL} apply -f -`, list([...server('db'), ...server('open')]));
    await cluster.kubectl(`-n ${REAL} wait --for=condition=Available deploy --all --timeout=300s`);
    podIp = await cluster.kubectl(`-n ${REAL} get pods -l app=db -o jsonpath={..podIP}`);
    return async () => {
      vi.unstubAllEnvs();
      await cluster.kubectl(`delete clusterrole,clusterrolebinding ${REAL} --ignore-not-found`);
      await cluster.kubectl(`delete namespace ${REAL} --wait=false`);
    };
  }, SETUP_MS);

  beforeEach(async () => {
    vi.stubEnv('KUBECONFIG', cluster.kubeconfig);
    for (const name of ['db', 'open']) await redis(name, 'flushall');
  }, SETUP_MS);

  it('holds for init containers, Jobs, replaced pods and those of an operator, and after heals', async () => {
    const loop = `while :; do ${write('main')}; redis-cli -h app ping; sleep 0.3; done & ${REDIS}`;
    const writer = server('writer', loop, { initContainers: [shell(write('init'), 'init')] });
    const notes = await run([...server('app'), ...writer, ...operator()], '--schedule faults.yaml -t 25');
    expect(await writers('db')).toEqual([]);
    expect(await writers('open')).toEqual(['init', 'job', 'made', 'main']);
    expect(await redis('open', 'get init')).toBe('2');
    expect(notes).toMatch(new RegExp(`blocked .*:6379, the Service db.${REAL}; to allow it, add db.${REAL}`));
    expect(notes).toMatch(new RegExp(`blocked .* to ${podIp}:6379, the pod db-`));
    expect(notes).toMatch(new RegExp(`allowed .*:6379, the Service open.${REAL}`));
    expect(notes).not.toMatch(/neither blocked|outside the run/);
    const [namespace] = /faultline-[0-9a-f]{8}/.exec(notes);
    const webhook = () => cluster.kubectl(`get mutatingwebhookconfiguration ${namespace} --ignore-not-found`);
    await vi.waitFor(async () => expect(await webhook()).toBe(''), { timeout: 300_000, interval: 3000 });
  });

  it('needs no optional permission, and names the pod that it then cannot cover', async () => {
    const rules = parseAllDocuments(readFileSync(new URL(`../../${ROLE_FILE}`, import.meta.url), 'utf8'))
      .flatMap((role) => role.toJS().rules)
      .filter(({ resources }) => !/^(services|endpointslices|mutating\w+)$/.test(resources.join()));
    const role = object('ClusterRole', REAL, { apiVersion: 'rbac.authorization.k8s.io/v1', rules });
    await cluster.kubectl('apply -f -', JSON.stringify(role));
    await cluster.kubectl(
      `create clusterrolebinding ${REAL} --clusterrole=${REAL} --serviceaccount=${REAL}:default`,
    );
    vi.stubEnv('KUBECONFIG', await cluster.kubeconfigOf(REAL, 'default'));
    const notes = await run([...server('app'), ...operator()], '--nemesis none -t 2');
    expect(await writers('db')).toEqual(['made']);
    expect(notes).toMatch(/pods that the application creates are neither .*mutatingwebhookconfigurations/);
    expect(notes).toContain('of the pod made are neither blocked nor listed');
  });

  it('is not needed for a short name: the namespaces of the cluster decide', async () => {
    const app = server('app', `: https://shop.app postgres://app@db.${REAL}/shop; ${REDIS}`);
    const message = await run(app, '--nemesis none -t 2', 254);
    expect(message).toContain(`refers to db.${REAL}`);
    expect(message).not.toContain('shop.app');
  });

  it('is missing at the Pod Security level baseline, which egress=block does not accept', async () => {
    const app = server('app', `${write('main')}; ${REDIS}`);
    const options = `--nemesis none -t 2 ${BASELINE}`;
    expect(await run(app, `${options} --set egress=block`, 254)).toContain('egress=block cannot be enforced');
    expect(await writers('db')).toEqual([]);
    expect(await run(app, options)).toMatch(
      /VALID.*\n +warning: .*of all pods are neither .*egress=block.*--namespace-labels/,
    );
    expect(await redis('db', 'get main')).toBe('2');
  });
});
