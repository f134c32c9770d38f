import { describe, expect, it } from 'vitest';
import kill from '../../../nemeses/kill.ts';
import partition from '../../../nemeses/partition/index.ts';
import step from '../../../nemeses/step.ts';
import { type ScheduledFault, scheduledEndNs } from '../../core/faults/fault-schedule.ts';
import { faultsOf } from '../../core/faults/faults.ts';
import { History } from '../../core/history/history.ts';
import type { Scenario } from '../../core/scenario.ts';
import { halved, type Schedule, scheduleOfRun } from './schedule.ts';
import { confirmedFaults, type RerunOutcome, type ScheduleInput, shrinkSchedule } from './shrink-schedule.ts';

function fault(name: string, node: string, atS: number, forS: number): ScheduledFault {
  return { fault: name, on: [node], atS, forS, settings: {}, line: 0 };
}

it('a schedule keeps roles, names random victims, omits faults without effect, and separates partitions', () => {
  const nemesis = (f: string, s: number, value: object, count = 1) =>
    [value, { ...value, effect: { count } }].map(
      (each, i) =>
        ({ type: i === 0 ? 'invoke' : 'info', process: 'nemesis', f, value: each, timeNs: s * 1e9 }) as const,
    );
  const history = History.of([
    { type: 'invoke', process: 0, f: 'read', value: null, timeNs: 1e9 },
    ...nemesis('start-partition', 2, { nodes: ['n1'], shape: 'leader' }),
    ...nemesis('stop-partition', 5, { nodes: [] }),
    ...nemesis('start-partition', 5, { nodes: ['n3'], shape: 'one' }),
    ...nemesis('kill', 6, { nodes: ['n2'], target: 'one' }, 0),
    ...nemesis('stop-partition', 8, { nodes: [] }),
  ]);
  const nemeses = [partition, kill];
  const scenario = { nodes: 3, timeLimitS: 10 } as Scenario;
  expect(scheduleOfRun({ scenario, history, faults: faultsOf(history, nemeses) }, nemeses).faults).toEqual([
    fault('partition', 'leader', 1, 2.9),
    fault('partition', 'n3', 4, 3),
  ]);
});

it.each([
  ['followers', {}, [], 'followers'],
  ['followers', { isLeaderUnknown: true }, [], 'db-1'],
  ['followers', {}, ['db'], 'db-1'],
  ['all', {}, ['db'], 'db-1'],
  ['leader', {}, ['db', 'leader'], 'leader'],
])(
  'a kill of %s in a run with %j and the targets %j is scheduled on %s',
  (target, more, nemesisTargets, on) => {
    const value = { nodes: ['db-1'], target, effect: { count: 1 } };
    const history = History.of(
      ['invoke', 'info'].map((type) => ({ type, process: 'nemesis', f: 'kill', value, timeNs: 0 })),
    );
    const scenario = { nodes: 3, timeLimitS: 10, nemesisTargets };
    const run = { scenario, history, faults: faultsOf(history, [kill]), ...more };
    expect(scheduleOfRun(run, [kill]).faults[0].on).toEqual([on]);
  },
);

it.each([
  [15, 5],
  [60, 50],
  [200, 120],
])('the schedule of a run that has ended after %d s has a time limit of %d s', (endS, timeLimitS) => {
  const value = { nodes: ['n1'], effect: { count: 1 } };
  const nemesis = (f, s) =>
    ['invoke', 'info'].map((type) => ({ type, process: 'nemesis', f, value, timeNs: s * 1e9 }));
  const read = (process, s) => ({ type: 'invoke', process, f: 'read', value: null, timeNs: s * 1e9 });
  const history = History.of([read(0, 0), ...nemesis('kill', 2), ...nemesis('start', 5), read(1, endS)]);
  const scenario = { nodes: 3, timeLimitS: 120, recoveryS: 10 };
  const run = { scenario, history, faults: faultsOf(history, [kill]) };
  expect(scheduleOfRun(run, [kill]).timeLimitS).toBe(timeLimitS);
});

it('a schedule keeps every step fault of a round, with its step, its message and the shared heal', () => {
  const aim = { nodes: ['api'], step: 'INSERT', at: 'reply' };
  const ops = [
    ['reset-step', 3011, aim],
    ['kill-step', 3024, { ...aim, at: 'request' }],
    ['stop-steps', 7107, { nodes: [], effect: { count: 1 } }],
  ] as const;
  const history = History.of([
    { type: 'invoke', process: 0, f: 'read', value: null, timeNs: 0 },
    ...ops.flatMap(([f, ms, value]) =>
      (['invoke', 'info'] as const).map((type) => ({ type, process: 'nemesis', f, value, timeNs: ms * 1e6 })),
    ),
  ]);
  const scenario = { nodes: 2, timeLimitS: 10 } as Scenario;
  const schedule = scheduleOfRun({ scenario, history, faults: faultsOf(history, [step]) }, [step]);
  expect(schedule.faults).toEqual([
    { ...fault('reset-step', 'api', 3.011, 4.096), texts: { step: 'INSERT', message: 'reply' } },
    { ...fault('kill-step', 'api', 3.024, 4.083), texts: { step: 'INSERT', message: 'request' } },
  ]);
  expect(halved(schedule).map(({ faults }) => faults.map(scheduledEndNs))).toEqual([[3013e6, 3013e6]]);
});

describe('shrinking a schedule', () => {
  const original: Schedule = {
    nodes: 5,
    timeLimitS: 60,
    recoveryS: 10,
    rate: 1000,
    faults: [
      fault('kill', 'n1', 5, 4),
      fault('pause', 'n5', 20, 3),
      fault('partition', 'n4', 30, 12),
      fault('kill', 'n2', 50, 4),
    ],
  };
  const has = ({ faults }: Schedule, name: string, minS = 0) =>
    faults.some((each) => each.fault === name && each.forS >= minS);
  function shrink(
    outcome: (schedule: Schedule) => RerunOutcome | boolean,
    searchRuns = Infinity,
    input: Partial<ScheduleInput> = {},
  ) {
    let left = searchRuns;
    return shrinkSchedule({
      original,
      witness: { fromS: 35, untilS: 45 },
      loadS: 70,
      nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
      isLiveness: false,
      canAimAtLeader: () => true,
      ...input,
      reruns: {
        async run(schedule, phase) {
          if (phase === 'search' && left-- <= 0) return null;
          const result = outcome(schedule);
          return typeof result === 'string' ? result : result ? 'fails' : 'passes';
        },
      },
    });
  }

  it('finds the one fault, its role and its length, and measures it against its absence', async () => {
    const fails = (schedule: Schedule) =>
      has(schedule, 'partition', 3) && schedule.faults[0]!.on[0] === 'leader';
    expect(await shrink(fails)).toEqual({
      schedule: {
        nodes: 3,
        timeLimitS: 5,
        recoveryS: 1,
        rate: 40,
        faults: [fault('partition', 'leader', 1, 3)],
      },
      isComplete: true,
      rate: { failing: 5, runs: 5 },
      without: [{ failing: 0, runs: 5 }],
      inconclusive: 0,
    });
  });

  it('continues from the first part of the run that fails, and gives the likeliest two reruns', async () => {
    const partOf = (name) => ({
      original: { ...original, faults: [fault(name, 'n1', 1, 1)], timeLimitS: 3 },
      witness: { fromS: 1, untilS: 2 },
      loadS: 5,
    });
    const tried = [];
    const fails = (each) => tried.push(each.faults.map((one) => one.fault).join()) && has(each, 'power');
    const { schedule } = await shrink(fails, Infinity, { parts: ['clock', 'power'].map(partOf) });
    expect(tried.slice(0, 3)).toEqual(['clock', 'clock', 'power']);
    expect(new Set(tried)).toEqual(new Set(['clock', 'power', '']));
    expect(schedule.faults).toEqual([fault('power', 'n1', 1, 1)]);
  });

  it('keeps two faults that need each other', async () => {
    const { schedule, without } = await shrink((each) => has(each, 'pause') && has(each, 'partition'));
    expect(schedule.faults.map((each) => [each.fault, ...each.on])).toEqual([
      ['pause', 'n2'],
      ['partition', 'n1'],
    ]);
    expect(without.map(({ failing }) => failing)).toEqual([0, 0]);
  });

  it('keeps the load that the failure needs', async () => {
    const { schedule } = await shrink((each) => has(each, 'partition') && each.rate > 100);
    expect(schedule.rate).toBe(200);
  });

  it.each([{ isLiveness: true }, { witness: { fromS: 35, untilS: 71 } }])(
    'keeps the recovery period if a shorter one could cause the anomaly: %j',
    async (input) => {
      const { schedule } = await shrink((each) => has(each, 'partition'), Infinity, input);
      expect(schedule).toMatchObject({ faults: [{ fault: 'partition' }], recoveryS: 10 });
    },
  );

  it('drops all faults if none is needed', async () => {
    expect((await shrink(({ nodes }) => nodes > 1)).schedule).toEqual({
      nodes: 3,
      timeLimitS: 1,
      recoveryS: 10,
      rate: 40,
      faults: [],
    });
  });

  it('still measures when the search runs out of time, and does not count inconclusive reruns', async () => {
    let runs = 0;
    expect(await shrink(() => (runs++ % 2 === 0 ? 'fails' : 'inconclusive'), 0)).toMatchObject({
      schedule: original,
      isComplete: false,
      rate: { failing: 3, runs: 3 },
      inconclusive: 2,
    });
  });
});

it('a fault of a rerun is confirmed only if significantly fewer reruns fail without it', () => {
  const shrunk = {
    schedule: { faults: [fault('kill', 'n1', 1, 1), fault('pause', 'n2', 3, 1)] },
    rate: { failing: 5, runs: 5 },
    without: [4, 0].map((failing) => ({ failing, runs: 5 })),
  };
  const injected = [{ f: 'kill' }, { f: 'pause' }];
  expect(confirmedFaults(shrunk, injected)).toEqual([{ f: 'pause' }]);
  expect(confirmedFaults(shrunk, injected.slice(1))).toEqual([]);
  expect(confirmedFaults({ ...shrunk, without: [] }, injected)).toEqual([]);
});
