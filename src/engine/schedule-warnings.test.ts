import { expect, it } from 'vitest';
import { scheduleWarnings } from './schedule-warnings.ts';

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
  return scheduleWarnings({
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
    'f.yaml, line 3: the kill fault had no proven effect (the injection failed: busy)',
  ]);
});

it('has one warning for all late lines', () => {
  expect(warningsOf({ atMs: 15_900 }, { atMs: 28_000 }, { atMs: 37_000 })).toEqual([
    expect.stringMatching(/line 2: the kill fault began 3(\.0)? s late, and 1 more/),
  ]);
});

it('does not guess which line a fault of an older run belongs to', () => {
  expect(warningsOf({ atMs: 25_000 }, { atMs: 35_000 })).toEqual([]);
});
