/** Every target passes a thinned run and a run without its start, under each of its workloads. */

import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { CUTS, cutPlan } from '../contract/cuts.ts';

const SEEDS = [1];
/** The workloads take the cuts of each kind in rotation. */
const KINDS = [CUTS.filter(({ keptRatio }) => keptRatio < 1), CUTS.filter(({ fromRatio }) => fromRatio > 0)];

const catalog = new Catalog();
const targets = await Promise.all(catalog.names('target').map((name) => catalog.find('target', name)));
const table = targets.flatMap(({ plugin }) => {
  return Object.keys(plugin.clients).map((workload) => [plugin.name, workload] as const);
});

describe.each(table.map((row, i) => [...row, i] as const))('%s, workload %s', (target, workload, turn) => {
  it.each(SEEDS)('passes with operations cut out, seed %i', async (seed) => {
    // A stream processor whose manager has died needs four seconds.
    const lengths = { nemesisIntervalS: 1, timeLimitS: 5, recoveryS: 6, rate: 80 };
    const input = { target, workload, nemeses: ['kill'], ...lengths, seed };
    const scenario = await resolveScenario(input, catalog);
    const whole = await run({ scenario, catalog });
    expect(whole.valid).not.toBe(false);
    const plan = planOfRun(whole, scenario);
    for (const cut of KINDS.map((cuts) => cuts[turn % cuts.length]!)) {
      const { ops } = cutPlan(plan, scenario, cut);
      const { results } = await run({ scenario, catalog, plan: { ...plan, ops } });
      const anomalies = results.flatMap((result) => result.anomalies.map(({ message }) => message));
      expect(anomalies, `${ops.length} of ${plan.ops.length} operations`).toEqual([]);
    }
  });
});
