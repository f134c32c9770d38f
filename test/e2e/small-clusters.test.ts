/** Faults that a cluster is too small for are not drawn, and never count as tested. */

import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { swarm } from '../../src/engine/seeds/swarm.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';

const catalog = new Catalog();
const schedule = {
  file: 'f.yaml',
  faults: [{ fault: 'partition', on: ['bridge'], atS: 1, forS: 1, settings: {}, line: 1 }],
};

it.each([
  [{ nodes: 2, nemeses: ['partition'], nemesisTargets: ['majorities-ring'] }, 'the target "majorities-ring"'],
  [{ nodes: 2, schedule }, 'the target "bridge"'],
])('a run with %j says so, and cuts a link in another shape', async (input, message) => {
  const notes = [];
  const scenario = await resolveScenario(
    { target: 'raft', rate: 5, timeLimitS: 3, seed: 1, ...input },
    catalog,
  );
  const outcome = await run({ scenario, catalog, onNote: (note) => notes.push(note) });
  expect(outcome.faults[0].evidence.links).toBe(2);
  expect(notes).toEqual([expect.stringContaining(message)]);
});

it.each([
  [1, 'partition'],
  [2, 'membership'],
])('a run of %i nodes with %s is unknown', async (nodes, subject) => {
  const input = { target: 'raft', nodes, nemeses: [subject], rate: 5, timeLimitS: 2, seed: 1 };
  const outcome = await run({ scenario: await resolveScenario(input, catalog), catalog });
  expect(outcome).toMatchObject({ valid: 'unknown', causes: [{ code: 'idle-nemesis', subject }] });
});

it('`all` omits what cannot affect one node', async () => {
  const { nemeses } = await resolveScenario({ target: 'raft', nodes: 1, nemeses: ['all'] }, catalog);
  expect(nemeses).toContain('kill');
  expect(nemeses.filter((name) => ['partition', 'packet', 'membership'].includes(name))).toEqual([]);
});

it('a soak of two nodes samples only shapes that cut a link', async () => {
  const drawn = new Set();
  for (let seed = 0; seed < 60; seed++) {
    const { nemesisTargets } = await swarm(
      { target: 'raft', nodes: 2, nemeses: ['partition'] },
      seed,
      catalog,
    );
    for (const target of nemesisTargets) drawn.add(target);
  }
  expect([...drawn].sort()).toEqual(['halves', 'leader', 'one', 'one-way', 'random-halves', 'succession']);
});

it('every partition of two nodes cuts a link', async () => {
  const input = {
    target: 'raft',
    nodes: 2,
    nemeses: ['partition'],
    nemesisIntervalS: 0.05,
    rate: 5,
    timeLimitS: 40,
  };
  const { faults } = await run({ scenario: await resolveScenario(input, catalog), catalog });
  expect(faults.length).toBeGreaterThan(15);
  expect(faults.filter(({ evidence }) => evidence.links === 0)).toEqual([]);
});
