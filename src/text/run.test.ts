import { expect, it } from 'vitest';
import { History } from '../core/history/history.ts';
import { invariant } from '../core/verdict/invariant.ts';
import { exitResults, healthResult } from '../run/cluster-results.ts';
import { faultSummaries } from './faults.ts';
import { Painter } from './painter.ts';
import { checkLines, nextStepLines } from './run.ts';

const paint = new Painter(false);

it.each(['sim', 'local', 'docker', 'compose'])(
  'ends a failure on %s with one command and the report',
  (on) => {
    const result = { valid: false, scenario: { on }, reproduce: 'COMMAND' };
    expect(
      nextStepLines({ dir: 'my runs/a', report: 'my runs/a/report.html', replayed: null, result }),
    ).toEqual([
      'reproduce     COMMAND',
      '',
      "next          npx --no-install faultline explain 'my runs/a'",
      "report        'my runs/a/report.html'",
    ]);
  },
);

it('gives the cause that the recorded calls show', () => {
  const result = { valid: false, scenario: {}, reproduce: 'COMMAND' };
  const run = { dir: 'a', report: null, replayed: null, result, conclusion: ['A write was made twice.'] };
  expect(nextStepLines(run)[0]).toBe('cause         A write was made twice.');
});

it('counts the violations that have no witness', () => {
  const history = History.of(
    ['invoke', 'ok'].map((type) => ({ type, process: 0, f: 'read', value: null, timeNs: 0 })),
  );
  const lines = checkLines(
    [invariant('mine', () => Array(179).fill({ message: 'wrong' })).check(history)],
    paint,
  );
  expect(lines.join('\n')).toMatch(/179 violations.*(\n +mine: wrong){3}\n +… and 176 more$/);
});

it("shows a program's output as a block", () => {
  const anomalies = [{ type: 'command-failed', message: '', steps: ['Output:\nError: lost\n  at main'] }];
  const lines = checkLines([{ checker: 'test-commands', valid: false, anomalies }], paint);
  expect(lines.slice(2).map((line) => line.trim())).toEqual(['1. Output:', '│ Error: lost', '│   at main']);
});

it('credits a start to the fault that stopped the node', () => {
  const fault = (nemesis, atMs, untilMs, evidence) => ({
    nemesis,
    atMs,
    untilMs,
    evidence,
    nodes: [],
    effectCount: 1,
  });
  const summaries = faultSummaries([
    fault('power', 1, 5, { cut: ['n1'], started: [] }),
    fault('kill', 2, 3, { killed: ['n2'], started: ['n1', 'n2'] }),
    // The heal of `kill` that started this node had no fault to end.
    fault('power', 6, 7, { cut: ['n1'], started: [] }),
    fault('power', 8, 9, { cut: ['n1'], started: [], failed: ['n1'] }),
    fault('power', 10, null, { cut: ['n2'] }),
  ]);
  expect(summaries.map(({ text }) => text.split('; ')[1])).toEqual([
    'cut 4, started 2, failed 1',
    'killed 1, started 1',
  ]);
});

it('names a violated invariant once', () => {
  const anomalies = [{ type: 'limit', message: 'limit violated at 0.010 s on n1: 4 requests' }];
  const [, line] = checkLines([{ checker: 'invariants', valid: false, anomalies }], paint);
  expect(line.trim()).toBe('limit: violated at 0.010 s on n1: 4 requests');
});

it.each([
  ['api', '-'],
  ['db', '✓'],
])('marks the restarts of api, if %s has not recovered, with %s', (node, mark) => {
  const exits = exitResults([{ node: 'api', timeNs: 0, reason: 'exit code 3', isRestarted: true }]);
  const health = healthResult([{ node, probe: 'process', problem: 'keeps exiting' }], 0);
  expect(checkLines([...exits, health], paint).at(-1)).toContain(`  ${mark} node-exits: 1 restart by policy`);
});

it.each([
  [42, '-'],
  [3, '✓'],
])('marks %i tolerated errors in 47 operations with %s', (errors, mark) => {
  const check = { checker: 'client-errors', valid: true, summary: 'errors', anomalies: [] };
  const lines = checkLines([{ ...check, stats: { operations: 47, errors } }], paint);
  expect(lines).toEqual([`  ${mark} client-errors: errors`]);
});

it('does not credit a retried start to a restart policy', () => {
  const exit = { node: 'api', timeNs: 0, reason: 'exit code 1', isRestarted: true, isStartRetried: true };
  expect(exitResults([exit])[0].summary).toMatch(
    /^1 restart by faultline, because a fault had hit the start/,
  );
});
