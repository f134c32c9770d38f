/** Every requested nemesis takes effect, if necessary through make-up faults after the time limit. */

import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { MAKE_UP_ATTEMPTS_MAX } from '../../src/run/main-phase.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import type { ScenarioInput } from '../../src/run/resolve.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { nightly } from '../tiers.ts';

const catalog = new Catalog();

async function simulate(input: ScenarioInput) {
  const scenario = await resolveScenario(input, catalog);
  return { scenario, ...(await run({ scenario, catalog })) };
}

const RUNS = catalog.names('target').map((target, i) => ({ target, seed: i + 1 }));

// test/contract/target-runs.test.ts checks the same for one shorter run of each target.
nightly(() => {
  it.each(RUNS)(
    'test $target --nemesis all -t 30 --seed $seed is valid, with every nemesis proven',
    { timeout: 120_000 },
    async ({ target, seed }) => {
      const { scenario, valid, reasons, faults } = await simulate({
        target,
        seed,
        nemeses: ['all'],
        timeLimitS: 30,
      });
      expect(valid, reasons.join('; ')).toBe(true);
      const proven = faults.filter(({ effectCount }) => effectCount > 0).map(({ nemesis }) => nemesis);
      expect(new Set(proven)).toEqual(new Set(scenario.nemeses));
    },
  );
});

/** A partition of one node has no effect. Users cannot ask for one, so the cluster shrinks afterwards. */
async function simulateOneNode(input) {
  return run({ scenario: { ...(await resolveScenario(input, catalog)), nodes: 1 }, catalog });
}

describe('make-up faults', () => {
  const BASE = { target: 'raft', seed: 1, rate: 20, timeLimitS: 4, recoveryS: 3 };
  /** The first regular fault would be due long after the time limit. */
  const RARE = { ...BASE, nemeses: ['kill', 'partition'], nemesisIntervalS: 100 };

  it('come one at a time, between two full recovery periods under load', async () => {
    const { valid, reasons, faults, history } = await simulate(RARE);
    expect(valid, reasons.join('; ')).toBe(true);
    expect(faults.map(({ nemesis }) => nemesis)).toEqual(['kill', 'partition']);
    const ops = [...history];
    expect(faults[0]!.atMs - ops[0]!.timeNs / 1e6).toBeGreaterThanOrEqual(7000);
    expect(faults[1]!.atMs).toBeGreaterThan(faults[0]!.untilMs!);
    expect(ops.at(-1)!.timeNs / 1e6 - faults[1]!.untilMs!).toBeGreaterThan(2900);
    for (const { atMs, untilMs } of faults) {
      const during = ops.filter(({ timeNs }) => timeNs > atMs * 1e6 && timeNs < untilMs! * 1e6);
      expect(during.some(({ process, type }) => process !== 'nemesis' && type === 'invoke')).toBe(true);
    }
  });

  it.each(['clock', 'pause', 'disk-full', 'disk-slow'])(
    'follow a %s fault that the time limit cut short',
    async (name) => {
      const { valid, faults } = await simulate({ ...BASE, nemeses: [name], nemesisIntervalS: 3.99 });
      const lengthsMs = faults.map(({ atMs, untilMs }) => untilMs - atMs);
      expect([valid, lengthsMs[0] < 50, lengthsMs.at(-1) > 200]).toEqual([true, true, true]);
    },
  );

  it('replay from the plan with the same trace', async () => {
    const outcome = await simulate(RARE);
    const { scenario } = outcome;
    const replay = await run({ scenario, catalog, plan: planOfRun(outcome, scenario) });
    expect(replay.trace!.hash).toBe(outcome.trace!.hash);
    expect(replay.valid).toBe(true);
  });

  it('respect --nemesis-targets', async () => {
    const { faults } = await simulate({ ...RARE, nemeses: ['kill'], nemesisTargets: ['all'] });
    expect(faults.map(({ nodes }) => nodes.length)).toEqual([5]);
  });

  it('do not extend a run in which every nemesis took effect', async () => {
    const { valid, durationMs } = await simulate({ ...RARE, nemesisIntervalS: 0.5 });
    expect(valid).toBe(true);
    expect(durationMs).toBeLessThan(7500);
  });

  it('are limited: a nemesis that cannot take effect leaves the verdict unknown', async () => {
    const { valid, causes, faults } = await simulateOneNode(RARE);
    expect({ valid, causes }).toMatchObject({
      valid: 'unknown',
      causes: [{ code: 'idle-nemesis', subject: 'partition' }],
    });
    expect(faults.filter(({ nemesis }) => nemesis === 'partition')).toHaveLength(MAKE_UP_ATTEMPTS_MAX);
  });

  it('are not added to a schedule file', async () => {
    const fault = { atS: 1, forS: 1, fault: 'partition', on: [], settings: {}, line: 1 };
    const { valid, faults } = await simulateOneNode({
      ...BASE,
      schedule: { file: 'f.yaml', faults: [fault] },
    });
    expect(valid).toBe('unknown');
    expect(faults).toHaveLength(1);
  });
});
