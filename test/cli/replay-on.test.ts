/** What `replay --on` decides before it starts a real node. */
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { realForms } from '../../src/engine/transfer/forms.ts';
import { suggestedDeployment } from '../../src/engine/transfer/needs.ts';
import { InProcessUser } from './in-process.ts';

const STORED = JSON.parse(
  readFileSync(new URL('../contract/plans/raft.stale-read.json', import.meta.url), 'utf8'),
);
const catalog = new Catalog();

/** A failure with one fault that is never healed. Its scenario also has a nemesis of the simulator. */
async function failureWith(nemesis: string, fields: object = {}) {
  const f = (await catalog.find('nemesis', nemesis)).plugin.faults[0]!.begin;
  const ops = [
    { thread: -1, timeNs: 7e9, f, value: { nodes: ['n1'], ...fields } },
    { thread: 0, timeNs: 8e9, f: 'read', key: 0 },
  ];
  const scenario = { ...STORED.scenario, nemeses: [nemesis, 'disk-error'] };
  return { ...STORED, scenario, plan: { version: 1, ops, endNs: 9e9 } };
}

it.each([
  ['power', {}, /fault "cut-power.*needs power failures.*can run on docker, netns, ssh$/],
  [
    'partition',
    { links: [['(clients)', 'n1']] },
    /needs faults on the links to clients.*can run on docker, /,
  ],
  ['packet', { shape: { duplicateDelayMs: 900 } }, /needs late duplicates.*no real deployment/],
  ['crash-point', {}, /needs crashes at file calls.*no real deployment/],
])('names a fault of %s that the deployment lacks', async (nemesis, fields, message) => {
  const user = new InProcessUser({ 'a.json': JSON.stringify(await failureWith(nemesis, fields)) });
  const { exitCode, error } = await user.runJson('replay a.json --on local');
  expect(error).toMatchObject({ code: 'no-capability', message: expect.stringMatching(message) });
  expect(exitCode).toBe(254);
});

it.each([
  ['--on sim', 'not from sim to sim'],
  ['--on compose', 'runs only Compose projects'],
  ['--on local --form plans', 'did you mean "plan"'],
  ['--on local --nodes 3', 'fixes the number of nodes'],
  ['--test-count 3', 'applies only with --on'],
])('rejects %s', async (words, message) => {
  const user = new InProcessUser({ 'a.json': JSON.stringify(await failureWith('kill')) });
  const { exitCode, error } = await user.runJson(`replay a.json ${words}`);
  expect([exitCode, error?.message]).toEqual([254, expect.stringContaining(message)]);
});

it.each([
  ['kill', 'local'],
  ['power', 'docker'],
  ['crash-point', undefined],
])('suggests for %s the deployment %s', async (nemesis, deployment) => {
  expect(await suggestedDeployment(await failureWith(nemesis), catalog)).toBe(deployment);
});

it.each([
  [true, 'netns'],
  [false, 'docker'],
])("suggests namespaces for this machine's programs if they are available: %s", async (available, name) => {
  const spy = vi.spyOn((await catalog.find('deployment', 'netns')).plugin, 'available');
  spy.mockResolvedValue({ available });
  onTestFinished(() => spy.mockRestore());
  const failure = await failureWith('partition');
  const scenario = { ...failure.scenario, target: 'redis', workload: 'register' };
  expect(await suggestedDeployment({ ...failure, scenario }, catalog)).toBe(name);
});

it.each([
  [true, 'netns'],
  [false, 'local'],
])(
  'prefers namespaces for replicas that have a leader, if they are available: %s',
  async (available, name) => {
    const spy = vi.spyOn((await catalog.find('deployment', 'netns')).plugin, 'available');
    spy.mockResolvedValue({ available });
    onTestFinished(() => spy.mockRestore());
    const failure = await failureWith('kill');
    const scenario = { ...failure.scenario, target: 'etcd', workload: 'register' };
    expect(await suggestedDeployment({ ...failure, scenario }, catalog)).toBe(name);
  },
);

it('keeps the drawn settings and the whole recovery, and drops what only the simulator has', async () => {
  const known = await failureWith('kill');
  const simulated = {
    triggers: ['any'],
    forks: [{ atNs: 1, seed: 2 }],
    shortRecovery: true,
    earlierRecoveries: [{ recoveryS: 10 }],
  };
  const scenario = { ...known.scenario, ...simulated, recoveryS: 130 };
  const original = { ...scenario, concurrency: 24 };
  const forms = await realForms({ ...known, scenario, original }, { on: 'local' }, catalog);
  expect(forms.map((each) => [each.name, each.scenario.concurrency])).toEqual([
    ['plan', scenario.concurrency],
    ['faults', 24],
    ['scenario', 24],
  ]);
  for (const form of forms) {
    const settings = { chunkBytes: { value: scenario.settings.chunkBytes.value, by: 'user' } };
    expect(form.scenario).toMatchObject({ on: 'local', nemeses: ['kill'], recoveryS: 130, settings });
    expect(Object.keys(simulated).filter((field) => field in form.scenario)).toEqual([]);
  }
  expect(forms[1]!.plan!.ops).toMatchObject([
    { f: 'kill', timeNs: 2e9 },
    { f: 'start', timeNs: 4e9 },
  ]);
});
