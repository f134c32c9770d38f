/**
 * Every target is correct under each of its workloads, without faults and under all of them, and under each
 * nemesis alone with one workload in turn. Soaks cover the rest of the matrix.
 */

import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { possibleNemeses } from './possible-nemeses.ts';

/**
 * All faults together can keep a system down throughout. The pause between them lets it acknowledge writes,
 * which the later faults could lose.
 */
const WITH_RESPITE = { timeLimitS: 20, quiet: { lengthS: 5, everyS: 12 } };

const catalog = new Catalog();
const table = await Promise.all(
  catalog.names('target').map(async (name) => {
    const { plugin: target } = await catalog.find('target', name);
    return [name, target, await possibleNemeses(name, catalog)] as const;
  }),
);

describe.each(table)('target %s', (name, target, nemeses) => {
  const workloads = Object.keys(target.clients);
  it.each([
    ...workloads.map((workload) => ({ workload, nemesis: 'none' })),
    ...workloads.map((workload) => ({ workload, nemesis: 'all' })),
    ...nemeses.map((nemesis, i) => ({ workload: workloads[i % workloads.length]!, nemesis })),
  ])('is correct under the workload $workload with the nemesis $nemesis', async ({ workload, nemesis }) => {
    const input = {
      target: name,
      workload,
      nemeses: [nemesis],
      nemesisIntervalS: 1,
      timeLimitS: 15,
      // Full load only with all faults combined, because load determines the cost of a run.
      ...(nemesis === 'all' ? WITH_RESPITE : { rate: 50 }),
      seed: 1,
    };
    const { causes, counts, results } = await run({
      scenario: await resolveScenario(input, catalog),
      catalog,
    });
    // With all other faults a program may never reach a failpoint, so each gets a separate run.
    const excused = nemesis === 'all' ? (target.failpoints?.names ?? []) : [];
    expect(causes.filter((each) => each.code !== 'idle-nemesis' || !excused.includes(each.subject!))).toEqual(
      [],
    );
    expect(counts.ok).toBeGreaterThan(50);
    if (nemesis === 'none')
      expect(results.find(({ checker }) => checker === 'availability')).toMatchObject({ valid: true });
  });
});
