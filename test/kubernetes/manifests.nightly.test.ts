/** A user's manifests on a real kubelet: known findings and their controls, and failures of the cluster. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { User } from '../cli/user.ts';
import {
  CAN_RUN,
  type ConfinedCluster,
  SERVERS_IMAGE,
  SETUP_MS,
  titled,
  useCluster,
} from './cluster/index.ts';

const EXAMPLES = path.join(import.meta.dirname, '../../examples/kubernetes');
const SHOP = path.join(import.meta.dirname, 'fixtures/shop');
const CHART = path.join(import.meta.dirname, 'fixtures/chart');
const TIMEOUT_MS = 600_000;
const SECRET = 'hunter2-c0ffee-91';

/** A copy of the directory in which every pod has the image that the cluster has, and a schedule. */
function userOf(directory, faults, edit = unchecked) {
  const user = new User({ 'faults.yaml': faults.map((each) => `- { ${each} }\n`).join('') });
  for (const name of readdirSync(directory)) {
    const text = readFileSync(path.join(directory, name), 'utf8');
    user.write(name, edit(text.replace(/image: .*/g, `image: ${SERVERS_IMAGE}`)));
  }
  return user;
}

/** The check of a client starts the pods once more, and one test of it is enough. */
function unchecked(text) {
  return text.replace(/^clients:\n.*\n/m, '$&    check: false\n');
}

function podTemplate(script, container = {}, spec = {}) {
  const containers = [{ name: 'main', image: SERVERS_IMAGE, command: ['sh', '-c', script], ...container }];
  return { terminationGracePeriodSeconds: 2, containers, ...spec };
}

function deployment(name, spec) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template },
  };
}

const userWith = (...objects) =>
  new User({ 'app.yaml': objects.map((each) => JSON.stringify(each)).join('\n---\n') });

function filesIn(directory) {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(path.join(entry.parentPath, entry.name), 'latin1'));
}

describe.runIf(CAN_RUN)(titled('manifests'), { timeout: TIMEOUT_MS }, () => {
  let cluster: ConfinedCluster;
  let on = '';

  beforeAll(async () => {
    cluster = await useCluster();
    on = `--context ${cluster.context} --agent-image ${await cluster.loadNodeImage()} --seed 1`;
    await cluster.loadServersImage();
    vi.stubEnv('KUBECONFIG', cluster.kubeconfig);
    return () => vi.unstubAllEnvs();
  }, SETUP_MS);

  async function run(user, words, expectedExitCode) {
    const { stdout, stderr, exitCode } = await user.run(`test ${words} ${on}`);
    expect(exitCode, stdout + stderr).toBe(expectedExitCode);
    return stdout + stderr;
  }

  /** A command may have ended before Kubernetes has finished the deletion. */
  async function expectRemoved(output) {
    const [name] = /faultline-[0-9a-f]{8}/.exec(output);
    const phase = await cluster.kubectl(
      `get namespace ${name} --ignore-not-found -o jsonpath={.status.phase}`,
    );
    expect(['', 'Terminating']).toContain(phase);
  }

  const SCHEDULED = '--schedule faults.yaml --rate 50';

  it('Redis without persistence loses writes with its pod', async () => {
    const user = userOf(`${EXAMPLES}/redis`, ['at: 2, fault: pod-delete, for: 1'], (text) => text);
    const output = await run(user, `lossy.yaml ${SCHEDULED} -t 4`, 1);
    expect(output).toMatch(/✗ set.*lost/);
    expect(user.read('runs', 'latest', 'report.html')).toMatch(/redis-0(&#39;|'|&#x27;)s pod was deleted/);
    await expectRemoved(output);
  });

  it('a failure keeps the calls of a deleted pod and of its successor', async () => {
    const faults = ['at: 0.5, fault: hold-step, for: 1, duration: 50ms', 'at: 3, fault: pod-delete, for: 1'];
    const user = userOf(`${EXAMPLES}/redis`, faults);
    await run(user, `lossy.yaml ${SCHEDULED} -t 5 --recovery 2`, 1);
    const [{ steps }] = JSON.parse(user.read('runs', 'latest', 'calls.json')).witnesses;
    expect(JSON.stringify(steps.steps.filter(({ isWitness }) => isWitness))).toMatch(/SADD.*SMEMBERS/);
  });

  it('Redis with an append-only file is valid under each fault, and a back-off', async () => {
    const user = userOf(`${EXAMPLES}/redis`, [
      'at: 1, fault: kill, for: 1',
      'at: 5, fault: kill, for: 1',
      'at: 7, fault: pause, for: 2',
      'at: 10, fault: partition, from: clients, to: redis, for: 2',
      ...['pod-delete', 'pod-evict', 'rollout'].map(
        (fault, i) => `at: ${13 + 2 * i}, fault: ${fault}, for: 1`,
      ),
    ]);
    const output = await run(user, `target.yaml ${SCHEDULED} -t 19 --no-report`, 0);
    expect(output).toMatch(/^kill +2 faults took effect/m);
    expect(output).toContain('the kubelet delays each further restart of redis-0');
    expect(output).not.toContain('node-exits');
  });

  it('etcd serves stale serializable reads in a partition', async () => {
    const user = userOf(
      `${EXAMPLES}/etcd`,
      [1, 7].map((atS) => `at: ${atS}, fault: partition, on: etcd-${atS % 3}, for: 5`),
    );
    expect(await run(user, `serializable.yaml ${SCHEDULED} --op-timeout 2 -t 12`, 1)).toContain(
      '✗ linearizable',
    );
  });

  it('etcd is linearizable under each fault, and its budget refuses a second eviction', async () => {
    const user = userOf(`${EXAMPLES}/etcd`, [
      'at: 1, fault: partition, on: etcd-1, for: 4',
      'at: 6, fault: kill, on: etcd-0, for: 1',
      'at: 8, fault: pause, on: etcd-2, for: 2',
      'at: 11, fault: pod-delete, on: etcd-1, for: 1',
      'at: 13, fault: pod-evict, on: all, for: 1',
      'at: 15, fault: rollout, for: 1',
    ]);
    const output = await run(user, `target.yaml ${SCHEDULED} --op-timeout 2 -t 16`, 0);
    expect(output).toMatch(/^pod-evict +1 fault took effect.* stopped 1,.* left running 2/m);
    expect(output).toMatch(/^rollout +1 fault took effect.* stopped 3/m);
  });

  it.each([
    [0, 1, /dropped-request: \d+ of \d+ requests to the Service api failed during the rollout/],
    [5000, 0, /graceful-shutdown.* none was dropped/],
  ])('a rollout of pods that drain for %i ms exits with %i', async (drainMs, exitCode, result) => {
    const user = userOf(SHOP, ['at: 2, fault: rollout, on: api, for: 1'], (text) =>
      unchecked(text).replace('DRAIN_TIME', drainMs),
    );
    const output = await run(user, `target.yaml ${SCHEDULED} -t 3 --also-check graceful-shutdown`, exitCode);
    expect(output).toMatch(result);
    const stored = filesIn(path.join(user.dir, 'runs', user.runs()[0]));
    expect([...stored, output].filter((text) => text.includes(SECRET))).toEqual([]);
    const logs = filesIn(path.join(user.dir, 'runs/latest/logs')).join('');
    expect([logs.match(/starting with/g).length, logs.match(/last words/g).length]).toEqual([4, 2]);
    expect(user.read('runs', 'latest', 'history.jsonl')).not.toContain('"node":');
  });

  it('step faults and proxy outages hit connections through Services, also those of new pods', async () => {
    const faults = [
      'at: 1, for: 3, fault: cut-step, on: api, step: GET',
      'at: 5, for: 4, fault: reset-step, on: api, phase: recovery',
      'at: 6, for: 1, fault: proxy, on: store, mode: reset, port: 9000',
      'at: 10, for: 1, fault: pod-delete, on: api',
      'at: 14, for: 6, fault: close-step, on: api, step: POST',
      'at: 21, for: 3, fault: kill-step, on: api, step: GET, message: request',
    ];
    const user = userOf(SHOP, faults, (text) => unchecked(text).replace('DRAIN_TIME', 0));
    const output = await run(user, 'target.yaml --schedule faults.yaml --rate 10 -t 25 --no-report', 0);
    expect(output).toMatch(/^proxy +1 fault took effect/m);
    expect(output).toMatch(/^step +4 faults took effect/m);
    const history = user.read('runs', 'latest', 'history.jsonl');
    expect(history).toMatch(/"repliesCut":\d+,"firstHit":{"node":"api-\d".*?"isFromClient":false/);
    expect(history).toMatch(/"error":.*\b500\b/);
  });

  it('installs a chart with hooks and a LimitRange, and follows its leader through a rollout', async () => {
    const user = userOf(CHART, ['at: 2, fault: rollout, on: api, for: 1']);
    await run(user, 'target.yaml --schedule faults.yaml --rate 10 -t 4 --no-report', 0);
    // The program has no handler for SIGTERM, and ignores that signal as process 1.
    expect(user.read('runs', 'latest', 'history.jsonl')).toMatch(/"killedAfterGrace":\["api-\d","api-\d"\]/);
  });

  it('notes that SIGTERM has ended a program that is not process 1', async () => {
    const probe = { readinessProbe: { exec: { command: ['true'] }, periodSeconds: 1 } };
    const user = userWith(deployment('app', podTemplate('exec sleep infinity', probe)));
    user.write('faults.yaml', '- { at: 1, fault: pod-delete, for: 1 }');
    expect(await run(user, 'app.yaml --schedule faults.yaml -t 3 --no-report', 0)).toContain(
      'SIGTERM ended app,',
    );
  });

  it("a crash loop is invalid although the kubelet's back-off keeps its exits far apart", async () => {
    const script = '[ -e /state/has-run ] && sleep 5 || { touch /state/has-run; sleep 15; }; exit 3';
    const mounts = { volumeMounts: [{ name: 'state', mountPath: '/state' }] };
    const spec = podTemplate(script, mounts, { volumes: [{ name: 'state', emptyDir: {} }] });
    const user = userWith(deployment('app', spec));
    const output = await run(user, 'app.yaml --nemesis none -t 45 --no-report', 1);
    expect(output).toMatch(/app .*keeps exiting and being restarted/);
  });

  it('runs test commands after a Job, spares their pod, and collects assertions', async () => {
    const assertion = { message: 'Redis remembers', assert_type: 'always', must_hit: true, hit: true };
    const report = `echo '${JSON.stringify({ antithesis_assert: { ...assertion, condition: false } })}'`;
    const data = {
      'parallel_driver_ping.sh': '#!/bin/sh\ntimeout 1 redis-cli -h redis ping || true\n',
      'finally_check.sh': `#!/bin/sh\n[ "$(redis-cli -h redis exists seeded)" = 1 ] ||\n${report} >> "$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"\n`,
    };
    const seed = 'until redis-cli -h redis set seeded 1; do sleep 0.5; done; echo seeding is done';
    const user = userWith(
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'test' }, data },
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 'redis' },
        spec: { selector: { app: 'redis' }, ports: [{ port: 6379 }] },
      },
      deployment(
        'redis',
        podTemplate('exec redis-server --protected-mode no --save ""', { ports: [{ containerPort: 6379 }] }),
      ),
      {
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: { name: 'seed' },
        spec: { template: { spec: podTemplate(seed, {}, { restartPolicy: 'Never' }) } },
      },
      deployment(
        'tester',
        podTemplate(
          'exec sleep infinity',
          { volumeMounts: [{ name: 'test', mountPath: '/opt/antithesis/test/v1/main' }] },
          { volumes: [{ name: 'test', configMap: { name: 'test', defaultMode: 0o755 } }] },
        ),
      ),
    );
    const output = await run(
      user,
      'app.yaml --nemesis pod-delete --nemesis-interval 2 -t 5 --recovery 3 --rate 2',
      1,
    );
    expect(output).toMatch(/^pod-delete .*; on redis;/m);
    expect(output).toMatch(/always-violated.*Redis remembers/);
    expect(user.read('runs/latest/logs/seed.log')).toContain('seeding is done');
  });

  const IDLE = 'exec sleep infinity';
  it.each([
    [
      254,
      /cannot pull the image "local.invalid\/missing:1"/,
      podTemplate(IDLE, { image: 'local.invalid/missing:1', imagePullPolicy: 'Never' }),
    ],
    [
      254,
      /the pod app-\S+ cannot be scheduled/,
      podTemplate(IDLE, {}, { nodeSelector: { missing: 'label' } }),
    ],
    [
      2,
      /pod app is not running: .*\(exit code 3\); its last log lines: .*no database/,
      podTemplate('echo no database; exit 3', { readinessProbe: { exec: { command: ['false'] } } }),
    ],
  ])('a start that fails exits with %i: %s', async (exitCode, message, spec) => {
    const output = await run(userWith(deployment('app', spec)), 'app.yaml --start-timeout 12 -t 1', exitCode);
    expect(output).toMatch(message);
    await expectRemoved(output);
  });

  it.each([
    ['restricted', /forbids the pods of the Deployment "app", as the manifests define it/],
    ['baseline', /forbids the pods of the Deployment "app", in which faultline's agent/],
  ])('names the container that the Pod Security level %s forbids', async (level, message) => {
    const labels = `--namespace-labels pod-security.kubernetes.io/enforce=${level}`;
    expect(await run(userWith(deployment('app', podTemplate(IDLE))), `app.yaml ${labels} -t 1`, 254)).toMatch(
      message,
    );
  });

  /** Starts a run of one pod with this readiness probe, and resolves when the pod's container runs. */
  async function started(probe) {
    const spec = podTemplate(IDLE, { readinessProbe: { exec: { command: [probe] }, periodSeconds: 1 } });
    const child = userWith(deployment('app', spec)).start(`test app.yaml -t 60 --no-report ${on}`);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
    const waiting = { timeout: TIMEOUT_MS, interval: 1000 };
    const [namespace] = await vi.waitUntil(() => /faultline-[0-9a-f]{8}/.exec(output), waiting);
    const phase = () => cluster.kubectl(`-n ${namespace} get pods -l app=app -o jsonpath={..phase}`);
    await vi.waitUntil(async () => (await phase()) === 'Running', waiting);
    return { child, namespace };
  }

  it('Ctrl-C during startup removes the namespace', async () => {
    const { child, namespace } = await started('false');
    child.kill('SIGINT');
    const { stdout } = await child;
    expect(stdout).toContain('the run was interrupted before its end');
    await expectRemoved(namespace);
  });

  it('a pod that someone else deletes ends the run without a verdict', async () => {
    const { child, namespace } = await started('true');
    await cluster.kubectl(`-n ${namespace} delete pod -l app=app --wait=false`);
    const { stderr, exitCode } = await child;
    expect(stderr).toMatch(/the pod app-\S+ was removed, but not by faultline/);
    expect(exitCode).toBe(255);
  });
});
