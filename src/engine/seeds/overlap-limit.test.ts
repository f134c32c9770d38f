import { expect, it } from 'vitest';
import { clientObstacle } from '../../deployments/docker/overlap.ts';
import { resolveScenario } from '../../run/resolve.ts';
import { quietContext } from '../context.ts';
import { overlapLimit, suiteOverlapLimit } from './overlap-limit.ts';

const RAFT = { target: 'raft', on: 'docker' };
const GOODPUT = { target: 'limiter', workload: 'goodput', on: 'docker' };
const notes: string[] = [];
const context = quietContext(undefined, (text) => notes.push(text));
const find = context.catalog.find.bind(context.catalog);
context.catalog.find = async (kind, name) => {
  const found = await find(kind, name);
  const available = () => ({ available: true });
  const withoutEngine = { available, ...(name === 'docker' && { overlapObstacle: clientObstacle }) };
  return kind === 'deployment' ? { ...found, plugin: { ...found.plugin, ...withoutEngine } } : found;
};

it.each([
  ['a bundled target', RAFT, undefined],
  ['a checker of speed', GOODPUT, 'the checker "goodput"'],
  ['a declared bound', { ...RAFT, recoverWithinS: 5 }, 'declared bound'],
  ["a user's module", { ...RAFT, target: './targets/raft/index.ts' }, "the target's module"],
])('a soak and a suite on docker agree on the overlap of %s', async (_, input, reason) => {
  notes.length = 0;
  const scenario = await resolveScenario(input, context.catalog);
  const { seedsMax, isTentative = false } = await overlapLimit(scenario, undefined, context);
  expect([seedsMax, isTentative]).toEqual([reason ? 1 : 8, false]);
  expect(notes).toEqual(reason ? [expect.stringContaining(reason)] : []);
  const suite = await suiteOverlapLimit(['sim', 'docker'], undefined, context.catalog);
  expect(await suite.runsAlone!({ scenario })).toBe(reason !== undefined);
});

it('a later seed of a soak runs alone if its workload measures speed', async () => {
  const [permits, goodput] = await Promise.all(
    ['permits', 'goodput'].map((workload) => resolveScenario({ ...GOODPUT, workload }, context.catalog)),
  );
  const { runsAlone } = await overlapLimit(permits, undefined, context);
  expect([await runsAlone!({ scenario: permits }), await runsAlone!({ scenario: goodput })]).toEqual([
    false,
    true,
  ]);
});

it('a suite overlaps only seeds on a closed network, and no more than --jobs', async () => {
  const { catalog } = context;
  expect((await suiteOverlapLimit(['local', 'compose'], 4, catalog)).seedsMax).toBe(1);
  const { seedsMax, runsAlone } = await suiteOverlapLimit(['local', 'docker'], 4, catalog);
  const scenario = await resolveScenario({ ...RAFT, on: 'local' }, catalog);
  expect([seedsMax, await runsAlone!({ scenario })]).toEqual([4, true]);
});
