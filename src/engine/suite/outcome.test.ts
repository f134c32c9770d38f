import { describe, expect, it } from 'vitest';
import pages from '../../../reports/sites/browse/index.ts';
import { warningsIn } from '../../core/warnings/warning.ts';
import { Painter } from '../../text/painter.ts';
import { cellWarnings } from '../../text/suite/cell-warnings.ts';
import { suiteLines } from '../../text/suite/console.ts';
import { suiteMarkdown } from '../../text/suite/markdown.ts';
import { failureLabel, greenText, historySentences, rerunCommand } from '../../views/suite-failure.ts';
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
  findings: [
    {
      ...FINDING,
      reproduce: 'test',
      report: 'runs/a/report.html',
      note: null,
      kinds: [],
      headline: 'Stale read',
    },
  ],
  origins: origin ? [{ signature, lastGreen: null, note: null, isUntested: false, ...origin }] : [],
});
const FIXED = { retries: [{ signature, status: 'fixed', evidence: '0 of 60 variants fail' }] };

/**
 * The outcome of the last night. Each has a commit, a triage, maybe a reason to accept the failure, and maybe
 * `interrupted` or other fields of its head.
 */
function after(...nights) {
  return nights.reduce((last, [git, triage, reason, { interrupted = false, ...more } = {}], i) => {
    const head = {
      ...{ name: 'nightly', night: `n${i + 1}`, shard: null, cells: [CELL] },
      provenance: { git, startedAt: `2026-01-0${i + 1}` },
      acknowledged: reason === undefined ? [] : [{ failure: signature, reason }],
      ...more,
    };
    return outcomeOf(
      { head, dir: 'out', lines: [], triage: mergeTriage([triage]) },
      { previous: last && baselineOf(last, ''), records: [], errors: [], interrupted },
    );
  }, null);
}

const labelOf = (outcome) => failureLabel(outcome.failures[0], outcome);
const consoleOf = (outcome) => suiteLines({ outcome, dir: 'out', page: null }, new Painter(false)).join('\n');

it('labels the marks of a failure on the page, and has none after a single night', async () => {
  const pastOf = async (outcome) => {
    const page = await pages.render(
      { kind: 'suite', outcome },
      { root: '', isStatic: true, runsDir: 'runs' },
    );
    return /<p class="past">.*?<bdi>/s.exec(page)![0];
  };
  expect(await pastOf(after(['a1', fails()]))).not.toContain('✗');
  expect(await pastOf(after(['a1', fails()], ['a2', fails()]))).toMatch(/Suite runs, the latest last:.*✗.*✗/);
});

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
    expect(greenText(failure)).toContain('passed at commit a0, so the bug came later, unless ');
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

  it('counts only the nights in which it was open, and says so', () => {
    expect(historySentences('kv-stale', after(...START, ['a4', fails()]))).toContain(
      'While it was open, the search found it in 0 of 2 nights.',
    );
  });

  it.each([
    ['later commits', { lastGreen: 'a2' }, { isNew: true, isRelapse: true }],
    ['the commit of the fix', { oldestBad: 'a2' }, { isNew: false, wronglyFixedIn: 'n2' }],
  ])('may not be the bug that has its signature in %s, if its own variants pass', (_, origin, labels) => {
    const night = ['a4', { ...fails(origin), ...FIXED }];
    const outcome = after(...START, night);
    expect(outcome.failures).toMatchObject([{ ...labels, mayBeAnotherBug: true }]);
    expect(labelOf(outcome)).toBe('same symptom as a fixed failure');
    expect(outcome.history.failures).toMatchObject([{ relapses: 0 }]);
    for (const each of [outcome, after(...START, night, ['a5', fails()])])
      for (const text of [consoleOf(each), suiteMarkdown(each)]) {
        expect(text).toContain('same symptom as a failure that was called fixed on 2026-01-02.');
        expect(text).toContain('may be another bug');
        expect(text).not.toMatch(/relapse|wrongly|The failure was first seen/i);
      }
  });

  it('keeps its title', () => {
    expect(consoleOf(after(START[0], START[1]))).toContain(
      '✓ fixed: Stale read (kv, with a killed process)\n',
    );
  });

  it('has relapsed if uncommitted changes may have fixed it', () => {
    const outcome = after(START[0], ['a1-dirty', FIXED], ['a1-dirty', fails()]);
    expect(labelOf(outcome)).toBe('relapsed');
  });
});

describe.each([
  ['is interrupted', { interrupted: true }],
  ['lacks a shard', { lacksShards: true }],
])('a night that %s', (_, cut) => {
  it('leaves it to the next night to call a failure fixed', () => {
    const nights = [
      ['a1', fails()],
      ['a2', FIXED, undefined, cut],
    ];
    expect(after(...nights)).toMatchObject({
      gone: [{ wasTested: false, evidence: '0 of 60 variants fail, but the suite did not finish' }],
      history: { failures: [{ fixedIn: null }] },
    });
    expect(after(...nights, ['a2', FIXED]).gone).toMatchObject([{ wasTested: true }]);
  });

  it('forgets no failure', () => {
    const remembered = (more) =>
      after(['a1', fails()], ['a2', {}, undefined, { cells: [], ...more }]).history.failures.length;
    expect([remembered({}), remembered(cut)]).toEqual([0, 1]);
  });
});

it('the console says how to keep a simulated failure, unless a regression has it already', () => {
  const keep = /\n {2}keep +npx --no-install faultline keep out\/runs\/a\/shrunk.json\n/;
  expect(consoleOf(after(['a1', fails()]))).toMatch(keep);
  const real = { findings: [{ ...fails().findings[0], run: null, shrunk: null }] };
  const open = after(['a1', fails()], ['a2', fails()]);
  expect(consoleOf(open)).toMatch(keep);
  const kept = {
    ...open,
    cells: [{ ...open.cells[0], isRegression: true }],
    failures: [{ ...open.failures[0], cells: ['cell'] }],
  };
  for (const outcome of [kept, after(['a1', real])])
    expect(consoleOf(outcome)).not.toContain('faultline keep');
});

it('the console says how to bisect a failure that has a green commit', () => {
  expect(consoleOf(after(['a1', fails({ lastGreen: 'a0' })]))).toMatch(
    /\n {2}bisect +npx --no-install faultline bisect out\/runs\/b --good a0\n/,
  );
});

it('an interrupted night says why a failure has no report', () => {
  const bare = { findings: [{ ...fails().findings[0], report: null, shrunk: null }] };
  const noteOf = (triage) => after(['a1', triage, undefined, { interrupted: true }]).failures[0].note;
  expect([noteOf(bare), noteOf(fails())]).toEqual([expect.stringContaining('--resume does both'), null]);
});

it('the console counts regressions, failing seeds and the functions that never ran', () => {
  const outcome = after(['a1', {}]);
  const cell = { ...outcome.cells[0], valid: false, ran: 1200, failing: 1 };
  const cells = [
    cell,
    { ...cell, column: 'power', valid: true, failing: 0 },
    { ...cell, isRegression: true },
  ];
  const code = [{ kind: 'function', total: 10, reached: 9, neverRan: [{}] }];
  const text = consoleOf({ ...outcome, cells, coverage: { code } });
  expect(text).toContain('\n2 test cases and 1 regression (1 valid, 2 invalid), ');
  expect(text).toContain('\n    kill      power\nkv  ✗ 1/1200  ✓ 1200\n');
  expect(text).toMatch(/\ncoverage +1 of 10 functions never ran/);
  expect(consoleOf(outcome)).not.toContain('never ran');
});

it('each warning names the one test case whose figures it has', () => {
  const cells = [...'abcde'].map((id, i) => ({
    id,
    warnings: warningsIn({ warnings: ['weak', `down for ${i} %`] }),
  }));
  expect(cellWarnings(cells).map(({ message }) => message)).toEqual([
    'weak',
    ...['a: down for 0 %', 'b: down for 1 %', 'c: down for 2 %'],
    'the previous warning also applies to 2 more test cases',
  ]);
});

it('the command that repeats a night keeps the budget of the command line', () => {
  expect(rerunCommand(after(['a1', {}, undefined, { file: 'a.yaml', givenBudgetS: 50 }]))).toBe(
    'npx --no-install faultline suite a.yaml --night n1 --budget 50s',
  );
});

it('the command that repeats a night names the suite file', () => {
  expect(rerunCommand(after(['a1', {}, undefined, { file: 'my suite.yaml' }]))).toBe(
    "npx --no-install faultline suite 'my suite.yaml' --night n1",
  );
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
    expect(text).toContain('The shrunk run needs a killed process; other faults may expose the same bug.');
    expect(text).toContain('The failure was first seen on 2026-01-02 at commit bbbbbbbbbb.');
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
  expect(warningsIf(true)).toEqual([expect.stringMatching(/^the suite was interrupted/)]);
});

describe('a cell whose seeds have passed, but are too few', () => {
  const short = { ...CELL, id: 'short', seeds: 3, reproduce: 'test --seed 0' };
  const head = {
    name: 'nightly',
    night: 'n1',
    shard: null,
    cells: [CELL, short],
    provenance: { startedAt: '2026-01-01' },
  };
  const passed = {
    cell: 'short',
    place: 0,
    seed: 0,
    valid: true,
    idleNemeses: [],
    reasons: [],
    anomalies: [],
    figures: {},
    scenario: { workload: 'register', nemeses: [] },
    counts: { invoked: 1, ok: 1, fail: 0, info: 0 },
    faultCount: 0,
    durationMs: 1,
    reproduce: 'test --seed 0',
  };
  const outcomeIf = (failFast) =>
    outcomeOf(
      { head, dir: 'out', lines: [passed], triage: mergeTriage([fails()]) },
      { previous: null, records: [], errors: [], interrupted: false, failFast },
    );

  it('offers no passing seed as its reproduction', () => {
    expect(outcomeIf(false).cells[1]).toMatchObject({
      reason: '1 of 3 seeds finished',
      reproduce: null,
      report: null,
    });
  });

  it('offers no reproduction either if none of its seeds has finished', () => {
    const stored = { head, dir: 'out', lines: [], triage: mergeTriage([]) };
    const { cells } = outcomeOf(stored, { previous: null, records: [], errors: [], interrupted: false });
    expect(cells[1]).toMatchObject({ reason: '0 of 3 seeds finished', reproduce: null });
  });

  it('blames the budget beside a failure, unless that failure may have stopped the suite', () => {
    expect(outcomeIf(false).warnings).toEqual([expect.stringContaining('the budget ran out')]);
    expect(outcomeIf(true).warnings).toEqual([]);
  });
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
