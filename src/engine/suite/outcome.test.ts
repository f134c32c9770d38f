import { describe, expect, it } from 'vitest';
import { Painter } from '../../text/painter.ts';
import { suiteLines } from '../../text/suite/console.ts';
import { suiteMarkdown } from '../../text/suite/markdown.ts';
import { failureLabel, greenText } from '../../views/suite-failure.ts';
import { baselineOf } from './baseline.ts';
import { signatureOf } from './failure-kind.ts';
import { outcomeOf } from './outcome.ts';
import { mergeTriage } from './triage.ts';

const SYMPTOM = { id: 'kv-stale', subject: 'kv', checker: 'linearizable', type: 'stale', reason: 'stale' };
const needs = { faults: ['kill'], concurrency: false };
const signature = signatureOf(SYMPTOM, needs, 'cell');
const CELL = { id: 'cell', row: 'kv', column: 'kill', isRegression: false, seeds: 0 };
const shrunk = { size: '', steps: [], file: 'runs/a/shrunk.json', report: 'runs/b/report.html' };
const FINDING = { ...SYMPTOM, signature, needs, shrunk, cell: 'cell', place: null, run: { scenario: {} } };
const fails = (origin) => ({
  findings: [{ ...FINDING, reproduce: 'test', report: 'runs/a/report.html', note: null, kinds: [] }],
  origins: origin ? [{ signature, lastGreen: null, note: null, isUntested: false, ...origin }] : [],
});
const FIXED = { retries: [{ signature, status: 'fixed', evidence: '0 of 60 variants fail' }] };

/** The outcome of the last night. Each has a commit, a triage and maybe a reason to accept the failure. */
function after(...nights) {
  return nights.reduce((last, [git, triage, reason], i) => {
    const head = {
      ...{ name: 'nightly', night: `n${i + 1}`, shard: null, cells: [CELL] },
      provenance: { git, startedAt: `2026-01-0${i + 1}` },
      acknowledged: reason === undefined ? [] : [{ failure: signature, reason }],
    };
    return outcomeOf(
      { head, dir: 'out', lines: [], triage: mergeTriage([triage]) },
      { previous: last && baselineOf(last, ''), records: [], errors: [], interrupted: false },
    );
  }, null);
}

const labelOf = (outcome) => failureLabel(outcome.failures[0], outcome);

describe('a failure that was called fixed', () => {
  const START = [
    ['a1', fails({ lastGreen: 'a0' })],
    ['a2', FIXED],
    ['a2', FIXED],
  ];

  it.each([
    ['comes back on that commit', ['a2', fails()]],
    [
      'is found there by the search for a green commit',
      ['a3', fails({ oldestBad: 'a2', note: 'a2 has it' })],
    ],
  ])('has been open all along if it %s', (_, night) => {
    const outcome = after(...START, night);
    const [failure] = outcome.failures;
    expect(labelOf(outcome)).toBe('wrongly called fixed on 2026-01-02, open since 2026-01-01');
    expect(failure).toMatchObject({ isNew: false, isRelapse: false, greenNote: null });
    expect(failure.bisect).toMatch(/ --good a0$/);
    expect(greenText(failure)).toContain('last green commit is a0');
    expect(suiteMarkdown(outcome)).toContain('#### Wrongly called fixed');
    expect(outcome.gone).toEqual([]);
    expect(outcome.history.failures).toMatchObject([
      {
        ...{ firstSeen: { night: 'n1' }, fixedIn: null, relapses: 0, nights: { runs: 4 } },
        statuses: ['failed', 'unknown', 'unknown', 'failed'],
      },
    ]);
    expect(labelOf(after(...START, night, ['a4', fails()]))).toBe('since 2026-01-01');
  });

  it('has relapsed if only later commits are known to have it', () => {
    for (const origin of [{ lastGreen: 'a2' }, { oldestBad: 'a3' }]) {
      const outcome = after(...START, ['a4', fails(origin)]);
      expect([labelOf(outcome), outcome.history.failures[0].relapses]).toEqual(['relapsed', 1]);
    }
  });

  it('has relapsed if uncommitted changes may have fixed it', () => {
    const outcome = after(START[0], ['a1-dirty', FIXED], ['a1-dirty', fails()]);
    expect(labelOf(outcome)).toBe('relapsed');
  });
});

it('the console ends a failure with the next command and the report of its shrunk run', () => {
  const suite = { outcome: after(['a1', fails()]), dir: 'out', page: null };
  const text = suiteLines(suite, new Painter(false)).join('\n');
  expect(text).toMatch(/faultline explain out\/runs\/b\n {2}report +out\/runs\/b\/report.html\n\n/);
});

it('a night is named by its date and a short commit, while the JSON keeps whole commits', () => {
  const [good, bad] = ['a'.repeat(40), 'b'.repeat(40)];
  const outcome = after([good, {}], [bad, fails({ lastGreen: good })]);
  const lines = suiteLines({ outcome, dir: 'out', page: null }, new Painter(false));
  for (const text of [lines.join('\n'), suiteMarkdown(outcome)]) {
    expect(text).toContain('suite nightly, 2026-01-02, commit bbbbbbbbbb\n');
    expect(text).toContain('It needs a killed process.');
    expect(text).toContain('It was first seen on 2026-01-02 at commit bbbbbbbbbb.');
    expect(text).not.toMatch(/[ab]{11}/);
  }
  expect(outcome).toMatchObject({ git: bad, night: 'n2', failures: [{ lastGreen: good, since: 'n2' }] });
});

it('the console lists only the first of many unknown cells', () => {
  const outcome = after(['a1', fails()]);
  const unknown = { ...outcome.cells[0], valid: 'unknown', failure: null, reason: 'interrupted' };
  const cells = Array.from({ length: 25 }, (_, i) => ({ ...unknown, id: `cell ${i}` }));
  const lines = suiteLines({ outcome: { ...outcome, cells }, dir: 'out', page: null }, new Painter(false));
  expect(lines.filter((line) => line.endsWith(': interrupted'))).toHaveLength(10);
  expect(lines).toContainEqual(expect.stringContaining('and 15 more unknown test cases'));
});

it('blames the budget for a cell without seeds, unless the suite was stopped', () => {
  const head = {
    name: 'nightly',
    night: 'n1',
    shard: null,
    cells: [{ ...CELL, seeds: null }],
    provenance: {},
  };
  const warningsIf = (interrupted) =>
    outcomeOf(
      { head, dir: 'out', lines: [], triage: mergeTriage([]) },
      { previous: null, records: [], errors: [], interrupted },
    ).warnings;
  expect(warningsIf(false)).toEqual(['the budget ran out with 1 test case unfinished; raise "budget"']);
  expect(warningsIf(true)).toEqual([]);
});

describe('an acknowledgement', () => {
  const START = [
    ['a1', fails(), 'later'],
    ['a2', FIXED, 'later'],
  ];

  it('lapses with the fix, on this night and the following ones', () => {
    expect(after(START[0]).failures).toMatchObject([{ acknowledged: 'later' }]);
    expect(after(...START).warnings).toEqual([expect.stringContaining('remove it')]);
    const night = ['a3', fails(), 'later'];
    for (const outcome of [after(...START, night), after(...START, night, night)])
      expect(outcome).toMatchObject({
        valid: false,
        failures: [{ acknowledged: null }],
        warnings: [expect.stringContaining('change its reason')],
      });
  });

  it('is renewed by another reason', () => {
    const night = ['a3', fails(), 'again'];
    for (const outcome of [after(...START, night), after(...START, night, night)])
      expect(outcome).toMatchObject({ failures: [{ acknowledged: 'again' }], warnings: [] });
  });
});
