/** What a job does without faults, where a restart or needless work would show in no result. */
import { afterEach, expect, it, vi } from 'vitest';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import stream from './index.ts';
import { StreamNode } from './node.ts';
import { SourcePart } from './runtime/source-part.ts';
import { Worker } from './runtime/worker.ts';

afterEach(() => vi.restoreAllMocks());

async function counting(settings = {}) {
  const cluster = new TestCluster(stream, { workload: 'counter', settings: { keyGroups: 3, ...settings } });
  const invoke = cluster.client('n1');
  const add = async (times: number) => {
    for (let i = 0; i < times; i++) expect(await invoke('add', `key ${i}`, 1)).toMatchObject({ type: 'ok' });
  };
  await add(1);
  const restarts = () => cluster.logs.filter((line) => line.includes('attempt-ended'));
  return { cluster, add, restarts };
}

it('answers a repeated request, so that a lost message causes no restart', async () => {
  const seen = new Set<string>();
  const { onMessage } = StreamNode.prototype;
  vi.spyOn(StreamNode.prototype, 'onMessage').mockImplementation(function (from, sent) {
    const key = sent.kind === 'stream' && sent.message.kind !== 'alive' && from + JSON.stringify(sent);
    if (key && !seen.has(key)) seen.add(key);
    else onMessage.call(this, from, sent);
  });
  const { add, restarts } = await counting({ rebalanceMs: 0 });
  await add(3);
  expect([...seen].filter((key) => key.includes('"written"')).length).toBeGreaterThan(0);
  expect(restarts()).toEqual([]);
});

it('upgrades once, when it is due, and the replaced workers stop reading', async () => {
  const { cluster, add, restarts } = await counting({ upgradeAfter: 4, rebalanceMs: 0 });
  await add(10);
  expect(restarts()).toEqual([expect.stringContaining('upgraded to version 2')]);
  expect(cluster.logs[cluster.logs.indexOf(restarts()[0]!) - 1]).toContain('"checkpoint":5');
  const resume = vi.spyOn(SourcePart.prototype, 'resume');
  await cluster.advance(500);
  expect(new Set(resume.mock.contexts).size).toBe(3);
});

it.each([
  [0, true],
  [1000, false],
])('with changesMax %i, output is encoded before its barrier: %s', async (changesMax, isEarly) => {
  const { add } = await counting({ changesMax });
  const barriers = vi.spyOn(Worker.prototype, 'startCheckpoint');
  const early: number[] = [];
  const { writeOutput } = Worker.prototype;
  vi.spyOn(Worker.prototype, 'writeOutput').mockImplementation(function (events, checkpoint) {
    if (!barriers.mock.calls.some(([number]) => number === checkpoint)) early.push(checkpoint);
    writeOutput.call(this, events, checkpoint);
  });
  await add(5);
  expect(early.length > 0).toBe(isEarly);
});

it('only the manager reports that role, and the status of the job', async () => {
  const { cluster } = await counting();
  const nodes = ['n1', 'n2', 'n3'].map((id) => cluster.cluster.world.machine(id).process!.handler!);
  const reports = nodes.map((node) => `${node.role!()} ${node.status!().counter}`.replace(/\d+/g, 'N'));
  expect(reports.sort()).toEqual(['manager attempt N, checkpoint N, N workers', 'worker ', 'worker ']);
});
