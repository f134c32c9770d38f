/** The nodes of the current build start from the data directories that each release left. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { TestCluster } from '../../targets/shared/testing/test-cluster.ts';
import { CounterClient } from '../../targets/stream/clients/counter.ts';
import { counter } from '../../targets/stream/jobs/counter.ts';
import { copyOf } from '../../targets/stream/jobs/jobs.ts';
import { EXHAUSTIVE, sample } from '../tiers.ts';
import { COMMITS, firstOccurrence } from './baseline.ts';
import { casesOf, idOf, nameOf, UNCHANGED } from './node-data.mjs';

/** From 0.2.0 on, the sample has only what was new: the first case of each feature. */
function sampledCases(commit) {
  const all = casesOf(commit);
  if (EXHAUSTIVE || COMMITS.indexOf(commit) < COMMITS.indexOf('3870c82a')) return all;
  return all.filter((each) => each.feature && each === all.find(({ feature }) => feature === each.feature));
}

const isFirst = firstOccurrence();

/**
 * The releases take turns with the alternatives of `openWith`. A feature's case takes the first. A run is
 * omitted if an earlier release has it with the same bytes and the same responses.
 */
function runsOf(commit) {
  const packed = readFileSync(new URL(`released/${commit}/node-data.json.gz`, import.meta.url));
  const recorded = JSON.parse(gunzipSync(packed).toString());
  return sampledCases(commit).flatMap(({ openWith = [{}], ...each }, index) =>
    sample(openWith, 1, each.feature ? 0 : index + COMMITS.indexOf(commit)).flatMap((overrides) => {
      const title = [nameOf(each), ...Object.entries(overrides).flat()].join(' ');
      const responses = each.check
        .filter(Array.isArray)
        .map((step) => recorded.responses[idOf(each.target, step)]);
      if (!isFirst([title, recorded[nameOf(each)], responses])) return [];
      return [[commit, title, { ...each, settings: { ...each.settings, ...overrides } }, recorded]];
    }),
  );
}

describe('the data of', () => {
  it.each(COMMITS.flatMap(runsOf))('%s opens whole in %s', async (_commit, _title, each, recorded) => {
    const { target: name, workload, settings, check } = each;
    const { plugin: target } = await new Catalog().target(name);
    const program = (env) => {
      for (const [file, content] of Object.entries(recorded[nameOf(each)][env.id]))
        env.disk.write(file, 0, new Uint8Array(Buffer.from(content, 'base64')));
      return target.program(env);
    };
    const factories = {
      ...target.clients,
      operator: target.operator,
      'copy of counter': (env, node) => new CounterClient(env, node, copyOf(counter)),
    };
    let client = workload;
    const clients = { [workload]: (env, node) => factories[client](env, node) };
    const sim = new TestCluster({ ...target, program, clients }, { workload, settings, seed: 2 });
    await sim.advance(4000);
    // The first clients' names would continue the sessions of the clients that wrote the data.
    for (let i = 0; i < 3; i++) sim.client('n1');
    let invoke = sim.client('n2');
    for (const step of check)
      if (typeof step === 'number') await sim.advance(step);
      else if (typeof step === 'string') {
        client = step;
        invoke = sim.client('n2');
      } else {
        const [id, result] = [idOf(name, step), step[3]];
        const { type, value } = await invoke(...step);
        expect(type, id).toBe('ok');
        if (result instanceof Set) expect(value.toSorted(), id).toEqual([...result].sort());
        else if (result === UNCHANGED) expect({ value }, id).toMatchObject({ value: recorded.responses[id] });
        else if (result !== undefined) expect({ value }, id).toMatchObject({ value: result });
      }
    expect(sim.logs.filter((line) => /damaged|failed|state-discarded|"tornBytes":[1-9]/.test(line))).toEqual(
      [],
    );
    expect(sim.cluster.exits).toEqual([]);
  });
});
