/**
 * target-runs.test.ts runs each target under its default workload and `--nemesis all`. This file gives one
 * short run to every other workload and nemesis that a bundled target supports.
 */

import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import type { ScenarioInput } from '../../src/run/resolve.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { scaled } from '../tiers.ts';
import { possibleNemeses } from './possible-nemeses.ts';

const catalog = new Catalog();
const targets = await Promise.all(
  catalog.names('target').map(async (name) => ({
    name,
    workloads: Object.keys((await catalog.find('target', name)).plugin.clients),
    nemeses: await possibleNemeses(name, catalog),
    underAll: await resolveScenario({ target: name, nemeses: ['all'] }, catalog),
  })),
);

/** Raft comes first: it is cheap to simulate, and supports the most plug-ins. */
const byPreference = targets.toSorted((a, b) => Number(b.name === 'raft') - Number(a.name === 'raft'));

const workloadRuns = [...new Set(targets.flatMap(({ workloads }) => workloads))]
  .filter((workload) => !targets.some(({ underAll }) => underAll.workload === workload))
  .map((workload) => ({
    workload,
    target: byPreference.find(({ workloads }) => workloads.includes(workload))!.name,
  }));

const nemesisRuns = [...new Set(targets.flatMap(({ nemeses }) => nemeses))]
  .filter((nemesis) => !targets.some(({ underAll }) => underAll.nemeses.includes(nemesis)))
  .map((nemesis) => ({
    nemesis,
    target: byPreference.find(({ nemeses }) => nemeses.includes(nemesis))!.name,
  }));

async function expectCorrect(input: ScenarioInput): Promise<void> {
  const scenario = await resolveScenario(
    { timeLimitS: scaled(3, 4), recoveryS: scaled(1, 4), rate: 50, seed: 1, ...input },
    catalog,
  );
  const { causes, counts } = await run({ scenario, catalog });
  expect(causes).toEqual([]);
  expect(counts.ok).toBeGreaterThan(50);
}

it.each(workloadRuns)('$target is correct under the workload $workload', (input) =>
  // An operation of `slots` holds its slot for a while, so fewer of them complete per second.
  expectCorrect(input.workload === 'slots' ? { ...input, timeLimitS: 4, recoveryS: 4 } : input),
);

it.each(nemesisRuns)('$target is correct under the nemesis $nemesis', ({ target, nemesis }) =>
  expectCorrect({ target, nemeses: [nemesis], nemesisIntervalS: 1, timeLimitS: 4, recoveryS: 4 }),
);
