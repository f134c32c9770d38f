/** The steps that `explain` shows of programs on `Env`. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { nodesOfScenario } from '../../src/core/scenario.ts';
import { observe, stepsOfReplay } from '../../src/engine/explain/observed-replay.ts';
import { runStepLines } from '../../src/text/explain/steps.ts';

const catalog = new Catalog();

async function explained(name) {
  const reproduction = JSON.parse(readFileSync(new URL(`plans/${name}.json`, import.meta.url), 'utf8'));
  const replay = await observe(reproduction, catalog, { hasActions: true });
  expect(replay.trace.hash).toBe((await observe(reproduction, catalog)).trace.hash);
  const run = stepsOfReplay(replay, nodesOfScenario(reproduction.scenario));
  expect(JSON.stringify(run.steps)).not.toContain('{\\"');
  expect(runStepLines(run).filter(({ length }) => length > 200)).toEqual([]);
  return { ...run, replay };
}

it('show messages, writes and syncs up to a violated invariant, with their source lines', async () => {
  const { steps, frames, replay } = await explained('crdt.gap-ignored.causal-delivery');
  const shown = steps.filter(({ isRoutine, isFolded }) => !isRoutine && !isFolded);
  expect(shown.at(-1).atMs).toBeLessThanOrEqual(replay.anomaly.atNs / 1e6);
  const dropped = shown.find(({ notes, operation }) => operation !== undefined && /^dropped/.test(notes));
  const { file, line, excerpt } = frames[dropped.stack[0]];
  expect(file).toMatch(/^targets\/.*\.ts$/);
  expect(excerpt.lines[line - excerpt.firstLine]).toContain('.send(');
  const caused = shown.filter(({ operation }) => operation === dropped.operation);
  expect(caused.map(({ title }) => title).join('\n')).toMatch(/^write \S+ \(\d+ bytes\)\nfsync /m);
  expect(JSON.stringify(steps)).not.toContain('not synced');
});

it('name the node and the reply of each result of the witness, and the writes that were lost', async () => {
  const { steps, replay } = await explained('cache.disk-tier-not-invalidated');
  const results = steps.filter(({ kind, isWitness }) => kind === 'result' && isWitness);
  expect(results).toHaveLength(replay.witness.length);
  for (const { lanes, operation, response } of results) {
    expect(lanes[0]).toBe(replay.history.nodeOf(operation));
    // A node may send its list of members first.
    expect(response).toMatch(/^replies /);
  }
  expect(steps).toContainEqual(expect.objectContaining({ mishap: 'lost', isWitness: true }));
});
