import { expect, it } from 'vitest';
import { clientErrors } from '../../checkers/client-errors.ts';
import { exactlyOnce } from '../../checkers/exactly-once/index.ts';
import { History } from '../core/history/history.ts';
import { withServingNodes } from '../core/verdict/anomalies.ts';
import { invariant } from '../core/verdict/invariant.ts';
import { exitResults, healthResult } from '../run/cluster-results.ts';
import { faultSummaries } from './faults.ts';
import { Painter } from './painter.ts';
import { checkLines, headline, nextStepLines } from './run.ts';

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

it.each([
  ['sim', true, 'LONGER'],
  ['sim', false, 'explain a'],
  ['docker', true, 'explain a'],
])('repeats only a simulated run that ended with two leaders: %s, %s', (on, isOpen, next) => {
  const warningDetails = [{ code: 'rival-leaders', data: { isOpen, command: 'LONGER' } }];
  const result = { valid: false, scenario: { on }, reproduce: 'COMMAND', warningDetails };
  expect(nextStepLines({ dir: 'a', report: null, replayed: null, result })[2]).toContain(next);
});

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
  const ops = Array.from({ length: 48 }, (_, i) => [
    { process: 0, type: 'invoke', f: 'read', value: null },
    { process: 0, type: 'ok', f: 'read', ...(i >= 48 - errors && { type: 'fail', error: 'unavailable' }) },
  ]);
  const [line] = checkLines([clientErrors().check(History.of(ops.flat()), { faults: [] })], paint);
  expect(line).toContain(`  ${mark} client-errors: ${errors} of 47 operations`);
});

it.each([
  ['api', 5e9, 2],
  ['other', 5e9, 1],
  ['api', 0, 1],
])(
  'attributes to an exit of api what follows from it, given an outage of %s from %d ns',
  (node, fromNs, count) => {
    const exits = exitResults([{ node: 'api', timeNs: 3e9, reason: 'exit code 1' }]);
    const health = healthResult([{ node: 'api', probe: 'process', problem: 'is not running' }], 20e9);
    const servedBy = [{ node, op: 7, process: 0, f: 'read' }];
    const outage = { type: 'unavailable', message: 'silence', span: { fromNs, untilNs: 20e9 }, servedBy };
    const lines = checkLines([...exits, health, { checker: 'a', valid: false, anomalies: [outage] }], paint);
    expect(lines.filter((line) => line.endsWith('consequence of the exit of api at 3.000 s'))).toHaveLength(
      count,
    );
    expect(lines.join().includes('(op 7)')).toBe(count === 1);
  },
);

it('names a branch by the seed under which a soak lists it', () => {
  const forks = [63, 90].map((seed) => ({ atNs: seed, seed }));
  const scenario = { target: 'raft', workload: 'register', bug: null, on: 'sim', seed: 31, forks };
  expect(headline({ valid: false, scenario }, paint)).toMatch(/on sim, seed 90 \(a branch of seed 31\)$/);
});

it('does not credit a retried start to a restart policy', () => {
  const exit = { node: 'api', timeNs: 0, reason: 'exit code 1', isRestarted: true, isStartRetried: true };
  expect(exitResults([exit])[0].summary).toMatch(
    /^1 restart by faultline, because a fault had hit the start/,
  );
});

it.each([
  ['is not running', {}, true],
  ['is not running', { wasSeen: true }, false],
  [undefined, {}, false],
])('notes that work may wait for a node that exited and %s, given %j: %s', (problem, more, isNoted) => {
  const exits = exitResults([{ node: 'worker', timeNs: 3e9, reason: 'exit code 1' }]);
  const health = healthResult([{ node: 'worker', probe: 'process', problem }], 20e9);
  const lost = { type: 'lost-effect', message: 'no effect', ops: [], detail: { id: 1, effects: 0, ...more } };
  const lines = checkLines([...exits, health, { checker: 'a', valid: false, anomalies: [lost] }], paint);
  const note = 'the work may only be waiting: worker exited at 3.000 s and was still down at the end';
  expect(lines.join().includes(note)).toBe(isNoted);
});

it.each([
  [false, 'exactly-once'],
  [true, 'at-least-once'],
])('shows a lost job with duplicates=%s as a violation of %s', (duplicates, name) => {
  const exchanges = Array(6).fill({ request: 'SMEMBERS done', response: '[]', node: 'db' });
  const history = History.of(
    [
      { type: 'invoke', f: 'submit', value: 1 },
      { type: 'ok', f: 'submit', value: 1, node: 'api' },
      { type: 'invoke', f: 'effects', value: null },
      { type: 'ok', f: 'effects', value: [], node: 'api', exchanges },
    ].map((op, timeNs) => ({ ...op, timeNs, process: 0 })),
  );
  const result = withServingNodes(exactlyOnce({ duplicates }).check(history, {}), history);
  const lines = checkLines([result], paint).map((line) => line.trim());
  expect(result.checker).toBe('exactly-once');
  expect(lines[0]).toContain(`✗ ${name}: `);
  expect(lines.slice(-4)).toEqual([
    'process 0, op 2: SMEMBERS done (6 times)',
    '→ []',
    "node api: process 0's submit (op 0)",
    "node db: process 0's effects (op 2)",
  ]);
});

it('a brief failure shows each different crash once', () => {
  const exit = (message) => ({ type: 'node-exit', message, ops: [], crash: { message, output: [] } });
  const anomalies = ['no mailer 1', 'no mailer 2', 'no ledger 3'].map(exit);
  const lines = checkLines([{ checker: 'node-exits', valid: false, anomalies }], paint, true);
  expect(lines.slice(1).map((line) => line.trim())).toEqual([
    'node-exit: no mailer 1',
    'node-exit: no ledger 3',
    '… and 1 more',
  ]);
});
