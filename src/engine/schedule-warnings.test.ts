import { expect, it } from 'vitest';
import { inlineSchedule } from '../core/faults/fault-schedule.ts';
import { History } from '../core/history/history.ts';
import { scheduleWarnings } from './schedule-warnings.ts';

const messagesOf = (valid, run) => scheduleWarnings(valid, run).map(({ message }) => message);

/** The load begins at 5 s, and kills are due 10, 20 and 30 s later. */
function warningsOf(...records) {
  const entries = [1, 2, 3].map((line) => ({
    atS: 10 * line,
    forS: 1,
    fault: 'kill',
    on: [],
    settings: {},
    line,
  }));
  const kill = { nemesis: 'kill', f: 'kill', nodes: ['n1'], effectCount: 1, evidence: {} };
  return messagesOf(true, {
    scenario: { schedule: { file: 'f.yaml', faults: entries } },
    history: { timeNsAt: () => 5e9 },
    faults: records.map((record) => ({ ...kill, untilMs: record.atMs + 1000, ...record })),
  });
}

it('names a skipped line, and gives the reason of an ineffective one', () => {
  const failed = { effectCount: 0, evidence: { reason: 'the injection failed: busy' } };
  expect(
    warningsOf({ atMs: 15_000, scheduleIndex: 0 }, { atMs: 35_000, scheduleIndex: 2, ...failed }),
  ).toEqual([
    expect.stringContaining('f.yaml, line 2: the kill fault was skipped'),
    'in f.yaml, line 3: the kill fault had no proven effect on n1 (the injection failed: busy)',
  ]);
});

it('has one warning for all late lines', () => {
  expect(warningsOf({ atMs: 15_900 }, { atMs: 28_000 }, { atMs: 37_000 })).toEqual([
    expect.stringMatching(/line 2: the kill fault began 3(\.0)? s late, and line 3 also/),
  ]);
});

it('does not guess which line a fault of an older run belongs to', () => {
  expect(warningsOf({ atMs: 25_000 }, { atMs: 35_000 })).toEqual([]);
});

it('warns about a late heal', () => {
  const entry = { atS: 0, forS: 1, fault: 'pause', on: [], settings: {}, line: 1 };
  const value = { nodes: ['n1'], scheduleIndex: 0 };
  const opsAt = (timeNs, f) =>
    ['invoke', 'info'].map((type) => ({ process: 'nemesis', type, f, value, timeNs }));
  const warnings = messagesOf(true, {
    scenario: { schedule: { file: 'f.yaml', faults: [entry] } },
    history: History.of([...opsAt(0, 'pause'), ...opsAt(5e9, 'resume')]),
    faults: [{ ...value, atMs: 0, effectCount: 1 }],
  });
  expect(warnings).toEqual([expect.stringMatching(/lasted 5(\.0)? s .* its heal waited/)]);
});

it('does not warn about the lines that shrinking has removed', () => {
  const entry = { atS: 0, forS: 1, fault: 'kill', on: [], settings: {}, line: 1 };
  const schedule = { file: 'f.yaml', faults: [entry, { ...entry, line: 2 }] };
  const run = { history: { timeNsAt: () => 0 }, faults: [{ atMs: 0, effectCount: 1, scheduleIndex: 0 }] };
  expect(messagesOf(true, { ...run, scenario: { schedule } })).toHaveLength(1);
  expect(messagesOf(true, { ...run, scenario: { schedule, file: 'shrunk.json' } })).toEqual([]);
});

it('warns about a rolling fault that overruns its duration', () => {
  const steps = [15_000, 18_000].map((atMs) => ({ atMs, scheduleIndex: 0 }));
  expect(warningsOf(...steps)[0]).toMatch(/line 1: .* took 4.0 s instead of 1.0 s for its 2 nodes/);
});

it.each([
  ['hold', {}, [expect.stringContaining('has no "duration", so each delay lasted only 20 ms')]],
  ['hold', { durationMs: 20 }, []],
  ['kill', {}, []],
])('says if a %s-step with %j delayed only by the default', (variant, settings, expected) => {
  const f = `${variant}-step`;
  const value = { nodes: ['n1'], scheduleIndex: 0, durationMs: 20 };
  const entry = { atS: 0, forS: 1, fault: f, on: [], settings, line: 1 };
  const warnings = messagesOf(true, {
    scenario: { schedule: { file: 'f.yaml', faults: [entry] } },
    history: History.of(
      ['invoke', 'info'].map((type) => ({ process: 'nemesis', type, f, value, timeNs: 0 })),
    ),
    faults: [{ ...value, kind: 'step', variant, atMs: 0, effectCount: 1 }],
  });
  expect(warnings).toEqual(expected);
});

it('warns once about a line that repeats', () => {
  const lines = [1, 2].map((atS) => ({ atS, forS: 1, fault: 'kill', on: [] }));
  const warnings = messagesOf(true, {
    scenario: { schedule: inlineSchedule(lines, { repeat: 3, everyS: 5 }) },
    history: { timeNsAt: () => 0 },
    faults: [{ atMs: 1000, nodes: [], effectCount: 1, evidence: {}, scheduleIndex: 0 }],
  });
  expect(warnings).toEqual([
    expect.stringContaining('at 2 s: the kill fault was skipped'),
    expect.stringContaining('at 1 s: the kill fault was skipped'),
  ]);
});
