import { readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { NOT_MEASURED } from '../../rca/explain.ts';
import { withFinding, withUnfollowedCaveat } from './followed-replay.ts';
import { explainedRunOf, observe } from './observed-replay.ts';
import { causeOfReplay } from './replay-cause.ts';

const catalog = new Catalog();
const smallest = JSON.parse(
  readFileSync(new URL('../../../test/contract/plans/raft.stale-read.json', import.meta.url), 'utf8'),
);
const record = (run) => observe(run, catalog, { hasActions: true });

async function causeWith(recorder, onDiverged) {
  const replay = await withFinding(await record(smallest), smallest, recorder, onDiverged);
  return causeOfReplay({ smallest, pairs: [], isMinimal: true }, replay, NOT_MEASURED, catalog);
}

it('follows a value through a program on Env, and cites the line that served the read', async () => {
  const { conclusion, copies } = await causeWith(record, () => expect.unreachable());
  expect(conclusion[0]).toMatch(/^The former leader n\d served a read/);
  expect(conclusion.join(' ')).toMatch(
    /without hearing from another node \(server\.ts:\d+, called from reads\.ts/,
  );
  const { node } = copies.marks.find(({ kind }) => kind === 'bad-read');
  expect(copies.lanes.find((lane) => lane.node === node).leader).not.toEqual([]);
});

it('says with how many nodes a followed failure needs no fault', async () => {
  const followed = await withFinding(await record(smallest), smallest, record);
  const replay = { ...followed, faults: [], shrunkNodeCount: 3 };
  const { conclusion } = await causeOfReplay({ smallest, pairs: [] }, replay, NOT_MEASURED, catalog);
  expect(conclusion[0]).toMatch(/^The former leader/);
  expect(conclusion).toContain('With three nodes, the failure needs no fault.');
  expect(explainedRunOf(replay).shrunkNodeCount).toBe(3);
});

it('calls the cause of the decoded calls unconfirmed, if a failover might have replaced it', async () => {
  const replay = await record(smallest);
  const cause = {
    conclusion: ['The cause.', 'The symptom.'],
    diagnosis: { stage: 'sent', defect: 'missing' },
  };
  expect(withUnfollowedCaveat(cause, replay, smallest).conclusion).toEqual([
    'The cause.',
    expect.stringMatching(/^This cause is not confirmed: the leader changed/),
    'The symptom.',
  ]);
  const withoutLeaders = { ...replay, lines: [], leaderships: undefined };
  expect(withUnfollowedCaveat(cause, withoutLeaders, smallest)).toBe(cause);
  const unknown = { conclusion: ['The symptom.'] };
  expect(withUnfollowedCaveat(unknown, replay, smallest)).toBe(unknown);
});

it('tries three other values, and claims nothing if each changes the course of the run', async () => {
  const names = [];
  const onDiverged = vi.fn();
  const { conclusion, copies } = await causeWith((run) => {
    names.push(JSON.stringify(run.plan.ops));
    return record({ ...run, scenario: { ...run.scenario, seed: run.scenario.seed + 1 } });
  }, onDiverged);
  expect(onDiverged).toHaveBeenCalledOnce();
  expect(new Set(names).size).toBeGreaterThanOrEqual(3);
  expect(copies).toBeUndefined();
  expect(conclusion.join(' ')).not.toContain('The former leader');
});
