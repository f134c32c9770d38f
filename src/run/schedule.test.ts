/** Rounds, rotation and fixed schedules, as the operations that nemeses are asked for in simulated runs. */
import { describe, expect, it } from 'vitest';
import { Catalog } from '../catalog.ts';
import type { ScheduledFault } from '../core/faults/fault-schedule.ts';
import { faultsOf } from '../core/faults/faults.ts';
import { run } from '../run.ts';
import { resolveScenario, type ScenarioInput } from './resolve.ts';

const catalog = new Catalog();
const BASE: ScenarioInput = { target: 'raft', rate: 20, recoveryS: 2, nemesisIntervalS: 0.5, seed: 1 };

async function outcomeOf(input: Partial<ScenarioInput>) {
  const scenario = await resolveScenario({ ...BASE, ...input }, catalog);
  const outcome = await run({ scenario, catalog });
  expect(outcome.valid, outcome.reasons.join('; ')).toBe(true);
  return outcome;
}

const fault = (atS: number, name: string, more: Partial<ScheduledFault> = {}): ScheduledFault => ({
  atS,
  forS: 2,
  fault: name,
  on: [],
  settings: {},
  line: 1,
  ...more,
});
const scheduled = (...faults: ScheduledFault[]) => ({ file: 'faults.yaml', faults });

describe('faults', () => {
  it('start after the first success, and leave quiet windows', async () => {
    const quiet = { lengthS: 2, everyS: 5 };
    const { faults, history } = await outcomeOf({ nemeses: ['process'], quiet, timeLimitS: 20 });
    const firstOk = [...history.columns().type.keys()].find((i) => history.typeAt(i) === 'ok')!;
    const startMs = history.timeNsAt(0) / 1e6;
    expect(faults[0]!.atMs).toBeGreaterThanOrEqual(history.timeNsAt(firstOk) / 1e6);
    expect(faults.length).toBeGreaterThan(10);
    for (const { atMs, untilMs } of faults) {
      const round = Math.floor((atMs - startMs) / 5000);
      expect(untilMs! - startMs).toBeLessThanOrEqual(round * 5000 + 3001);
    }
  });

  it('rotate, and then run together', async () => {
    const quiet = { lengthS: 2, everyS: 6 };
    const input = { nemeses: ['kill', 'pause'], quiet, rotates: true, timeLimitS: 18 };
    const { faults, history } = await outcomeOf(input);
    const startMs = history.timeNsAt(0) / 1e6;
    const rounds = [0, 1, 2].map((round) => {
      const own = faults.filter(({ atMs }) => Math.floor((atMs - startMs) / 6000) === round);
      return [...new Set(own.map(({ nemesis }) => nemesis))].sort();
    });
    expect(rounds).toEqual([['kill'], ['pause'], ['kill', 'pause']]);
  });

  it('of packets affect exactly the links of the nodes that a schedule names', async () => {
    const schedule = scheduled(fault(1, 'packet', { on: ['n2', 'duplicate'] }));
    const { history } = await outcomeOf({ schedule, timeLimitS: 3, nodes: 3 });
    const { links } = [...history].find(({ f }) => f === 'start-packet')!.value as { links: string[][] };
    expect(links.map((link) => link.join('>'))).toEqual(['n1>n2', 'n2>n1', 'n2>n3', 'n3>n2']);
  });

  it('follow a schedule', async () => {
    const schedule = scheduled(
      fault(3, 'partition', { on: ['n1', 'n2'] }),
      fault(4, 'kill', { on: ['n4'], forS: 3 }),
      // Three of the four followers are up.
      fault(6, 'bump-clock', { on: ['followers'], settings: { offsetMs: 60_000 } }),
    );
    const { history, faults } = await outcomeOf({ schedule, timeLimitS: 10 });
    const startMs = history.timeNsAt(0) / 1e6;
    const seen = faults.map(({ f, nodes, atMs, untilMs }) => [
      f,
      nodes.length,
      Math.round(atMs - startMs),
      Math.round(untilMs! - startMs),
    ]);
    expect(seen).toEqual([
      ['start-partition', 2, 3000, 5000],
      ['kill', 1, 4000, 7000],
      ['bump-clock', 3, 6000, 8000],
    ]);
    expect(faultsOf(history, await catalog.all('nemesis'))).toHaveLength(3);
  });
});

describe('invalid fault options are rejected with a clear message', () => {
  const cases: readonly (readonly [Partial<ScenarioInput>, RegExp])[] = [
    [{ nemeses: ['kill'], quiet: { lengthS: 60, everyS: 10 } }, /a length and a longer period.*not 60\/10/],
    [{ nemeses: ['kill', 'pause'], rotates: true }, /3 rounds.*do not fit into --time-limit 60; .* 180/],
    [{ nemeses: ['kill'], schedule: scheduled(fault(1, 'kill')) }, /leave --nemesis out/],
    [{ schedule: scheduled(fault(1, 'kil')) }, /faults\.yaml, line 1: .*kil.*kill/],
    [{ schedule: scheduled(fault(1, 'kill', { on: ['n9'] })) }, /line 1: .*n9/],
    [{ schedule: scheduled(fault(1, 'kill', { settings: { fro: 2 } })) }, /line 1: .*fro.*for/],
    [{ schedule: scheduled(fault(59, 'kill')) }, /after the time limit; give --time-limit 61/],
    [
      { schedule: scheduled(fault(1, 'partition'), fault(2, 'partition')) },
      /faults of partition are healed together/,
    ],
    [{ nemeses: ['disk'], on: 'local' }, /"local" can do no fault of the group "disk"/],
  ];
  it.each(cases)('%j', async (input, sentence) => {
    await expect(resolveScenario({ ...BASE, ...input }, catalog)).rejects.toThrow(sentence);
  });
});
