/** The steps that `explain` shows of Node programs: what they say, and to which lines they point. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { expectTrueConclusion } from '../../reports/testing/conclusion/true-conclusion.ts';
import { nodesOfScenario } from '../../src/core/scenario.ts';
import { stepsOfReplay } from '../../src/engine/explain/observed-replay.ts';
import { pluginsOf } from '../../src/engine/shrink.ts';
import { TRAITS } from '../../src/index.ts';
import { conclusionOf } from '../../src/rca/conclusion/conclusion.ts';
import { dataPackets } from '../../src/rca/steps/diagram.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { runStepLines } from '../../src/text/explain/steps.ts';
import { catalog, lostWrite, observe, timelinesOf } from './gateway-store.ts';

const { reproduction, replay, run } = await lostWrite();
const shown = () => run.steps.filter(({ isRoutine }) => !isRoutine);
const stepWith = (text) => shown().find(({ title, body }) => `${title} ${body}`.includes(text));

/** The source line to which a step points, read from the file. */
function lineOf({ stack, site }) {
  const { file, line, excerpt } = run.frames[stack[site]];
  const text = readFileSync(file, 'utf8').split('\n')[line - 1];
  expect(excerpt.lines[line - excerpt.firstLine]).toBe(text);
  return text;
}

it('are recorded without changing the run', async () => {
  const plain = await observe(reproduction, catalog);
  expect(plain.actions).toEqual([]);
  expect(replay.trace.hash).toBe(plain.trace.hash);
  expect(replay.valid).toBe(false);
});

it('show an operation with its node, request and response, but no credentials', () => {
  const [invoked, result] = shown().filter(({ title }) => /^write \d+ on key 0/.test(title));
  expect(invoked).toMatchObject({
    lanes: ['process 0', 'gateway-1'],
    body: 'PUT /keys/0 {"value":7}',
    isWitness: true,
  });
  expect(result).toMatchObject({ lanes: ['gateway-1', 'process 0'], response: '201 {}' });
  expect(lineOf(invoked)).toContain("method: 'PUT'");
  expect(lineOf(result)).toContain('response.status(201)');
  expect(JSON.stringify(run.steps)).not.toContain('hunter2');
});

it("point to the TypeScript line of a shared helper's caller", () => {
  expect(lineOf(stepWith('{"put":"0","value":7}'))).toContain('ask({ put: key');
  expect(lineOf(stepWith('{"get":"0"}'))).toContain('ask({ get: key');
});

it('decode WebSocket frames, and show log lines', () => {
  expect(stepWith('WebSocket key 0 changed').lanes).toEqual(['store-1', 'gateway-1']);
  expect(lineOf(stepWith('WebSocket key 0 changed'))).toContain('announcements.send');
  expect(lineOf(stepWith('log announced: key 0 changed'))).toContain('console.log');
});

it('show asynchronous file operations, and what the power failure lost', () => {
  expect(lineOf(stepWith('write values.tmp {"0":7}'))).toContain('file.writeFile');
  expect(lineOf(stepWith('rename values.tmp to values.json'))).toContain('fs.rename');
  expect(shown().filter(({ kind }) => kind === 'loss')).toContainEqual(
    expect.objectContaining({
      title: 'loses the file values.json: its directory was not synced',
      body: '{"0":7}',
    }),
  );
});

it('fold numbered heartbeats, and show no handshake', () => {
  expect(stepWith('UDP alive 1').repeats).toMatchObject({ count: 6, last: 'UDP alive 7' });
  expect(runStepLines(run).join('\n')).not.toMatch(/SYN|tcp |alive 5/);
});

it('tell a power failure from a graceful stop', () => {
  const stops = shown().filter(({ kind }) => kind === 'stop');
  expect(stops.map(({ title }) => title)).toEqual(['loses power', 'stops with exit code 0']);
});

it('name the packets of counterfactuals, and are the rows of both runs of the diagram', async () => {
  const packets = dataPackets(replay.messages, replay.actions).map(({ message }) => message.kind);
  expect(packets).toContain('{"put":"0","value":7}');
  expect(packets.join()).not.toMatch(/SYN|FIN|RST/);
  const change = { kind: 'durable', nodes: ['store-1'] };
  const explanation = { decisive: [], nearestPassing: { change, divergesNs: 0.75e9, differences: [] } };
  const { story, twin } = await timelinesOf(
    { smallest: reproduction, pairs: [] },
    replay,
    explanation,
    catalog,
  );
  const results = ({ rows }) => rows.filter(({ kind }) => kind === 'result').map(({ text }) => text);
  expect(results(story)).toEqual(['write 7 on key 0: ok', 'read key 0: ok null']);
  expect(results(twin)).toEqual(['read key 0: ok 7']);

  const shrunk = { smallest: reproduction, pairs: [] };
  const outOfTime = await timelinesOf(shrunk, replay, explanation, catalog, AbortSignal.abort());
  expect(outOfTime).toEqual({ story, steps: expect.anything() });
});

it('are of all nodes: a target with roles is not shrunk to fewer', async () => {
  expect(await pluginsOf(reproduction, catalog)).toMatchObject({ hasFixedNodes: true });
  const scenario = await resolveScenario({ target: 'raft' }, catalog);
  expect(await pluginsOf({ scenario }, catalog)).toMatchObject({ hasFixedNodes: false });
});

it('end at the exit of a node, but go on during an outage', () => {
  const { atMs } = stepWith('{"put":"0","value":7}');
  const lastMs = (traits) => {
    const anomaly = { type: 'own', message: '', ops: [], atNs: Math.round(atMs * 1e6), ...traits };
    const { steps } = stepsOfReplay(
      { ...replay, anomaly, witness: [] },
      nodesOfScenario(reproduction.scenario),
    );
    return steps.findLast(({ isRoutine }) => !isRoutine).atMs;
  };
  expect(lastMs(TRAITS.exit)).toBe(atMs);
  expect(lastMs(TRAITS.outage)).toBeGreaterThan(atMs);
});

it('tell a heal from its fault', () => {
  expect(runStepLines(run).join('\n')).toMatch(/FAULT +cut-power.*HEAL +restore-power/s);
});

it('lead to the rename whose directory was not synced', () => {
  const input = { ...replay, logs: replay.lines, nodes: ['gateway-1', 'store-1'] };
  const [step, loss, outcome] = conclusionOf(input);
  expectTrueConclusion([step, loss, outcome], input);
  expect(step).toMatch(/store-1 wrote .* and renamed values.tmp to values.json \(.+:\d+\)/);
  expect(loss).toMatch(
    /store-1 lost power at .*; values.json was gone, because its directory was not synced/,
  );
});
