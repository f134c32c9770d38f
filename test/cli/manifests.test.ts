/** A run of piped manifests stores none of their Secrets, and opens again without them. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { kubernetesInput } from '../../src/cli/options/kubernetes-options.ts';
import { readSuite } from '../../src/cli/suite/suite-file.ts';
import { InProcessUser } from './in-process.ts';

const PASSWORD = 'Zq7-s3cr3t';
const MANIFESTS = `
{ apiVersion: v1, kind: Secret, metadata: { name: db }, data: { password: ${btoa(PASSWORD)} } }
---
{ apiVersion: v1, kind: Pod, metadata: { name: db }, spec: { containers: [{ name: db }] } }`;

/** It stands in for a cluster in which everything quotes the Secret, and the only test command fails. */
const LEAKY = `
export default {
  name: './leaky.mjs', capabilities: [], serverCapabilities: [], runsManifests: true, defaultRate: 5,
  available: () => ({ available: true }),
  start({ target, nodes, seed, onLog, onNote }) {
    const encoded = target.application.objectsIn('run')[0].data.password;
    const plain = atob(encoded);
    if (seed === 2) throw new Error('the cluster has rejected ' + encoded);
    onNote('a note with ' + plain);
    onLog({ node: 'db', timeNs: 0, text: 'a log line with ' + plain });
    let nowNs = 0, wake;
    const time = {
      nowNs: () => nowNs,
      wakeAt(atNs, fn) { wake = () => { nowNs = Math.max(nowNs, atNs); fn(); }; },
      async runUntil(done) { while (!done()) wake(); },
    };
    const commands = [{ service: 'db', command: 'parallel_driver_a' }];
    const resultOf = ({ f, value }) =>
      f === 'setup' ? { template: 'main', commands }
      : f === 'list-final' ? { template: 'main', commands: [] }
      : { ...value, exitCode: 1, output: [plain, 'denied: ' + encoded] };
    const error = { type: 'info', error: 'client-error', message: 'postgres://app:' + plain + '@db' };
    const invoke = (op, done) => done(seed === 3 ? error : { type: 'ok', value: resultOf(op) });
    return { nodes, time, view: { nodes }, faults: {}, exits: [], ready() {}, heal() {}, close() {},
      client: () => ({ invoke, close() {} }) };
  },
};`;

const user = new InProcessUser({
  'leaky.mjs': LEAKY,
  'module.mjs': "export default { name: 'app', manifests: '-' };",
  'app.json': JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a' },
    spec: { containers: [] },
  }),
});
const OPTIONS = '--on ./leaky.mjs -t 1 --recovery 0';
const SECRET = new RegExp(`${PASSWORD}|${btoa(PASSWORD)}`);

it('keeps a Secret out of the console, the run directory and the report', async () => {
  const { exitCode, stdout, stderr } = await user.runHere(`test - ${OPTIONS} --seed 1`, { input: MANIFESTS });
  expect(exitCode, stderr).toBe(1);
  expect(stdout).toContain('denied: ***');
  expect(stderr).toContain('a note with ***');
  expect(stdout + stderr).not.toMatch(SECRET);
  expect(user.runs()[0]).toContain('-stdin-test-commands-');
  expect((await user.runHere('check latest')).exitCode).toBe(1);
  expect((await user.runHere('report latest')).exitCode).toBe(0);
  const dir = path.join(user.dir, 'runs', user.runs()[0]);
  const files = readdirSync(dir, { recursive: true }).filter((name) =>
    statSync(path.join(dir, name)).isFile(),
  );
  const having = (pattern) =>
    files.filter((name) => pattern.test(readFileSync(path.join(dir, name), 'utf8')));
  expect(having(/denied: \*\*\*/)).toEqual(expect.arrayContaining(['history.jsonl', 'report.html']));
  expect(having(/a log line with \*\*\*/)).not.toEqual([]);
  expect(having(SECRET)).toEqual([]);
});

it('says that the commands at the end need the pipe again, and only then', async () => {
  const { stdout } = await user.runHere(`test - ${OPTIONS} --seed 1 --no-report`, { input: MANIFESTS });
  expect(stdout).toMatch(/^reproduce .* test - .*\n\nnext .*\ninput +pipe the same manifests in again/m);
  expect((await user.runHere('explain latest')).stderr).toContain('pipe them into this command');
  const ofModule = await user.runHere(`test module.mjs ${OPTIONS} --seed 1 --no-report`, {
    input: MANIFESTS,
  });
  expect(ofModule.stdout).toContain('pipe the same manifests');
  expect((await user.runHere('check latest --no-report')).stdout).toMatch(/^next .*\ninput +pipe/m);
  user.write('APP.YAML', MANIFESTS);
  const fromFile = await user.runHere(`test APP.YAML ${OPTIONS} --seed 1 --no-report`);
  expect([fromFile.exitCode, fromFile.stdout]).toEqual([1, expect.not.stringContaining('pipe')]);
});

it.each(['', '---\n# Source: chart/templates/app.yaml\n'])('rejects the file %j as empty', async (text) => {
  user.write('empty.yaml', text);
  const { exitCode, stderr } = await user.runHere('test empty.yaml');
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('empty.yaml is empty; it needs')]);
});

it('says that the latest run did not start, and names the run before it', async () => {
  await user.runHere(`test - ${OPTIONS} --seed 1 --no-report`, { input: MANIFESTS });
  await user.runHere(`test - ${OPTIONS} --seed 2`, { input: MANIFESTS });
  const message = /seed2 has no operations: it did not start.*\n.*before it is runs\/\S+-seed1$/m;
  for (const command of ['explain', 'shrink', 'report'])
    expect((await user.runHere(`${command} latest`)).stderr).toMatch(message);
});

it('masks the errors of the cluster, also for a module', async () => {
  const { stderr } = await user.runHere(`test module.mjs ${OPTIONS} --seed 2`, { input: MANIFESTS });
  expect(stderr).toContain('the cluster has rejected ***');
});

it('finds the workloads of a module without its manifests, as checking a stored run does', async () => {
  const scenario = { target: path.join(user.dir, 'module.mjs'), workload: 'own', isWorkloadInTarget: true };
  await expect(new Catalog().workload(scenario)).rejects.toThrow(/^unknown workload in .*module.mjs "own"/);
});

it.each(['test', 'soak'])('%s takes manifests in JSON, which the simulator rejects', async (command) => {
  const { exitCode, stderr } = await user.runHere(`${command} app.json --on sim`);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('consists of Kubernetes manifests')]);
});

it('a test of a suite names its cluster', async () => {
  user.write('suite.yaml', 'tests: [{ targets: app.json, context: staging, agent-image: agent }]');
  const { tests } = await readSuite(path.join(user.dir, 'suite.yaml'));
  expect(kubernetesInput(tests[0].options)).toEqual({ context: 'staging', agentImage: 'agent' });
});

it("masks a Secret in the error of a client's operation", async () => {
  await user.runHere(`test - ${OPTIONS} --seed 3`, { input: MANIFESTS });
  expect(user.read('runs', 'latest', 'history.jsonl')).toContain('postgres://app:***@db');
});
