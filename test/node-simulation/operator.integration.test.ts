/** Membership changes and maintenance of a declared cluster, in the simulator. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { BadInputError } from '../../src/core/errors.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { scratchDirectory } from '../setup/scratch.ts';

const FIXTURE = path.join(import.meta.dirname, '../fixtures/operated');
const directory = scratchDirectory('faultline-operator-');
const catalog = new Catalog();
let fileCount = 0;

/** Runs the fixture, with one text of its target file replaced. */
async function runCluster({ faults, edit = ['', ''], mode = 'plain', ...input }) {
  const target = path.join(directory, `target-${fileCount++}.yaml`);
  copyFileSync(path.join(FIXTURE, 'server.mjs'), path.join(directory, 'server.mjs'));
  writeFileSync(target, readFileSync(path.join(FIXTURE, 'target.yaml'), 'utf8').replace(...edit));
  const entries = faults?.map(([atS, forS, fault, node, settings = {}, texts = {}]) => {
    return { atS, forS, fault, on: [node].flat(), settings, texts, line: 1 };
  });
  const defaults = { target, on: 'sim', seed: 1, rate: 5, concurrency: '3', timeLimitS: 5, recoveryS: 2 };
  const schedule = faults && { schedule: { file: 'faults.yaml', faults: entries } };
  const scenario = await resolveScenario({ ...defaults, settings: { mode }, ...schedule, ...input }, catalog);
  return { scenario, ...(await run({ scenario, catalog })) };
}

const REMOVAL = [[1, 2, 'remove-member', 'db-1']];
const TWO_LEADERS = [
  /isMember.*/,
  `leader: { request: GET /members, matches: '{id}(?<!db-3)' }
isMember: { request: GET /members, on: leader, contains: '{id}' }`,
];

describe('membership', () => {
  it('removes only members, wipes them as declared, and replays', async () => {
    const outcome = await runCluster({ nemeses: ['membership'], nemesisIntervalS: 0.5 });
    const { scenario, valid, reasons, faults, trace } = outcome;
    expect(valid, reasons.join()).toBe(true);
    expect(faults.flatMap(({ nodes }) => nodes)).not.toContain('registry-1');
    expect(faults[0].evidence).toMatchObject({ joined: faults[0].nodes, wiped: faults[0].nodes });
    const replay = await run({ scenario, catalog, plan: planOfRun(outcome, scenario) });
    expect(replay.trace.hash).toBe(trace.hash);
  });

  it('keeps a majority, and no other heal starts a removed node', async () => {
    const { valid, reasons, faults } = await runCluster({
      faults: [
        [1, 3, 'remove-member', ['db-1', 'db-2'], { waitMs: 1000 }],
        [2, 0.5, 'kill', ['db-1', 'db-3']],
      ],
    });
    expect(valid, reasons.join()).toBe(true);
    expect(faults[0].evidence).toMatchObject({
      left: ['db-1'],
      reason: expect.stringContaining('db-2 stayed'),
    });
    expect(faults[1].evidence).toMatchObject({ killed: ['db-3'], started: ['db-3'] });
  });

  it('settles a lost response with isMember, and excuses the exit of the removed node', async () => {
    const { valid, reasons, faults } = await runCluster({ mode: 'lossy', faults: REMOVAL });
    expect(valid, reasons.join()).toBe(true);
    expect(faults[0].evidence.joined).toEqual(['db-1']);
  });

  it('starts a node whose beforeJoin does not yet make it a member', async () => {
    const steps = "beforeJoin: { request: GET /members, on: peer }\njoin: { request: 'POST /add/{id}' }";
    const { valid, reasons, faults } = await runCluster({ edit: [/beforeJoin.*/, steps], faults: REMOVAL });
    expect(valid, reasons.join()).toBe(true);
    expect(faults[0].evidence.joined).toEqual(['db-1']);
  });

  it('is unknown, and quotes the step, if a node cannot rejoin', async () => {
    const { valid, reasons } = await runCluster({ mode: 'breaks', faults: REMOVAL, rate: 2 });
    expect(valid).toBe('unknown');
    expect(reasons.join()).toMatch(/db-1 did not complete .*beforeJoin: "POST \/add.*the registry is full/);
  });

  it.each([
    ['a wrong step', { edit: ['/remove', '/delete'] }, /removal of db-3 .*leave: .*404.*no such path/],
    ['a step without effect', { mode: 'ignores' }, /isMember still holds for db-3/],
    ['a lost response', { mode: 'lossy', edit: [/isMember.*/, ''] }, /twice.*at first: .*timed out/],
    ['a removal that one of two leaders shows', { edit: TWO_LEADERS }, /claim to lead: db-1, db-2/],
    ['the wrong disk', { edit: [/rejoinWith.*/, ''] }, /return of db-3 .*has been removed.*empty-disk/],
    ['no leave', { edit: [/isMember.*empty-disk/s, ''] }, /to declare "leave"/],
    ['a step on a node that is down', { edit: ["add/{id}', on: peer", "add/{id}'"] }, /needs "on: leader"/],
  ])('rejects %s before the load', async (_, input, message) => {
    const error = await runCluster({ ...input, faults: REMOVAL }).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(BadInputError);
    expect(error.message).toMatch(message);
  });
});

describe('maintenance', () => {
  it('runs the named task on members, and its success is the proof', async () => {
    const input = { nemeses: ['maintenance'], nemesisOptions: { task: 'snapshot' }, nemesisIntervalS: 0.5 };
    const { valid, reasons, faults } = await runCluster(input);
    expect(valid, reasons.join()).toBe(true);
    for (const { nodes, evidence } of faults)
      expect(evidence).toMatchObject({ task: 'snapshot', completed: nodes });
  });

  it('lets a fault land inside a task, whose failure is no anomaly', async () => {
    const snapshot = (atS, settings) => [atS, 1, 'maintenance', 'db-1', settings, { task: 'snapshot' }];
    const { valid, reasons, faults } = await runCluster({
      faults: [snapshot(1, {}), snapshot(3, { progress: 0.5 }), [3, 0.5, 'kill', 'db-1']],
    });
    expect(valid, reasons.join()).toBe(true);
    const [whole, interrupted, kill] = faults;
    expect((kill.atMs - interrupted.atMs) / whole.evidence.tookMs).toBeCloseTo(0.5, 1);
    expect(interrupted).toMatchObject({
      effectCount: 0,
      evidence: { reason: expect.stringContaining('snapshot') },
    });
  });

  it.each([
    [
      'a task that fails',
      { edit: ['POST /snapshot', 'POST /backup'] },
      /task "snapshot" .*404.*no such path/,
    ],
    ['an unknown task', { nemesisOptions: { task: 'list+snapshoot' } }, /did you mean "snapshot"/],
  ])('rejects %s before the load', async (_, input, message) => {
    await expect(runCluster({ ...input, nemeses: ['maintenance'] })).rejects.toThrow(message);
  });
});
