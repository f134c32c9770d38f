import { expect, it } from 'vitest';
import { History } from '../core/history/history.ts';
import { verdictOfRun } from './verdict.ts';

const PASSED = { checker: 'any', valid: true, summary: 'fine', anomalies: [] };
const FAILED = { ...PASSED, valid: false, anomalies: [{ type: 'lost', message: 'x is lost', ops: [] }] };
const kill = (atS, untilS) => ({
  nemesis: 'kill',
  atMs: atS * 1000,
  untilMs: untilS === null ? null : untilS * 1000,
  effectCount: 1,
});

/** Operations are `[from, to, error, f]`, in seconds; without an error they succeed. */
function verdict({ ops, faults = [], results = [PASSED], evidence = {}, ...fields }) {
  const events = ops.flatMap(([fromS, toS, error, f = 'read'], process) => [
    { type: 'invoke', process, f, value: f === 'write' ? 1 : null, timeNs: fromS * 1e9 },
    { type: error ? 'fail' : 'ok', process, f, value: f === 'write' ? 1 : null, timeNs: toS * 1e9, error },
  ]);
  const scenario = { nemeses: faults.length === 0 ? [] : ['kill'], rate: 10, ...fields };
  const history = History.of(events.toSorted((a, b) => a.timeNs - b.timeNs));
  const { valid, causes } = verdictOfRun({ scenario, history, faults, results, evidence });
  return [valid, ...causes.map(({ code }) => code)];
}

const [BEFORE, AFTER] = [
  [4.5, 4.6],
  [7, 7.1],
];

it('an anomaly that the check of resources saw counts, except in a shrunk run', () => {
  const anomalies = [
    { type: 'lost-create', message: 'x', exchanges: [{ request: 'GET /', response: '404' }] },
  ];
  const run = { ops: [BEFORE], learning: { notes: ['x'], anomalies } };
  expect(verdict(run)).toEqual(['unknown', 'seen-in-check', 'diagnostic']);
  expect(verdict({ ...run, file: 'shrunk.json' })).toEqual([true]);
  expect(verdict({ ...run, learning: { notes: ['x'] } })).toEqual([true]);
});

it('a fault must overlap the load', () => {
  expect(verdict({ ops: [BEFORE, AFTER], faults: [kill(5, 5.1)] })).toEqual([true]);
  expect(verdict({ ops: [[0, 5.5], AFTER], faults: [kill(5, 6)] })).toEqual([true]);
  expect(verdict({ ops: [[0, 0.2], AFTER], faults: [kill(5, 6)] })).toEqual(['unknown', 'idle-nemesis']);
  expect(verdict({ ops: [AFTER], faults: [kill(1, 2)] })).toEqual(['unknown', 'idle-nemesis']);
});

it('a write must be acknowledged before the last heal, if one was tried', () => {
  const withWrite = (error) =>
    verdict({
      ops: [BEFORE, [4.7, 4.8, error, 'write'], [...AFTER, undefined, 'write']],
      faults: [kill(5, 6)],
    });
  expect(withWrite(undefined)).toEqual([true]);
  expect(withWrite('unavailable')).toEqual(['unknown', 'no-exposed-write']);
  expect(verdict({ ops: [BEFORE, [4.7, 8, 'killed', 'write'], AFTER], faults: [kill(5, 6)] })).toEqual([
    true,
  ]);
});

it('the system must answer after the last heal, and a refusal is no answer', () => {
  const after = (ops, untilS = 6) => verdict({ ops: [BEFORE, ...ops], faults: [kill(5, untilS)] });
  expect(after([[...AFTER, 'txn-conflict']])).toEqual([true]);
  expect(after([])).toEqual(['unknown', 'not-recovered']);
  expect(after([[...AFTER, 'unavailable']])).toEqual(['unknown', 'not-recovered']);
  expect(after([AFTER], null)).toEqual(['unknown', 'not-recovered']);
});

it("a server's drained queue is not silent while it responds that it is empty", () => {
  const endingWith = (error) => verdict({ ops: [BEFORE, [10, 10.1, error]], evidence: { isExternal: true } });
  expect(endingWith('empty')).toEqual([true]);
  expect(endingWith('unavailable')).toEqual(['unknown', 'not-recovered']);
});

it('an anomaly outweighs every gap, except a run that does not replay', () => {
  const failing = (evidence) => verdict({ ops: [BEFORE], results: [FAILED], evidence });
  expect(failing({ interrupted: true })).toEqual([false, 'anomaly', 'interrupted']);
  expect(failing({ incomplete: 'cut' })).toEqual([false, 'anomaly', 'incomplete']);
  expect(failing({ replayDifference: 'event 3' })).toEqual(['unknown', 'no-replay', 'anomaly']);
});

it('an interruption comes before the gaps that it causes', () => {
  expect(verdict({ ops: [], evidence: { interrupted: true } }).slice(1, 3)).toEqual([
    'interrupted',
    'nothing-succeeded',
  ]);
});

/** Line 1 of the schedule takes effect. Line 2 has a size, and these fault records. */
function scheduled(records, fields) {
  const entry = { atS: 5, forS: 1, fault: 'kill', on: [], settings: {}, line: 1 };
  const schedule = { file: 'f.yaml', faults: [entry, { ...entry, texts: { delay: '2s' }, line: 2 }] };
  const faults = [{}, ...records].map((record, scheduleIndex) => ({
    ...kill(5, 6),
    evidence: {},
    scheduleIndex,
    ...record,
  }));
  return verdict({ ops: [BEFORE, AFTER], faults, schedule, ...fields });
}

const NEGLIGIBLE = { effectCount: 0, isNegligible: true };

it('a scheduled fault with a size must take effect itself', () => {
  expect(scheduled([{}])).toEqual([true]);
  expect(scheduled([])).toEqual(['unknown', 'missed-aim']);
  expect(scheduled([NEGLIGIBLE])).toEqual(['unknown', 'missed-aim']);
  expect(scheduled([], { nemeses: ['kill', 'reset'] })).toEqual(['unknown', 'idle-nemesis', 'missed-aim']);
  expect(scheduled([], { evidence: { interrupted: true } })).toEqual(['unknown', 'interrupted']);
});

it('one repetition of such a fault is enough, and a line has one reason', () => {
  const entry = {
    forS: 1,
    fault: 'kill',
    on: [],
    settings: {},
    texts: { delay: '2s' },
    line: 1,
    firstAtS: 5,
  };
  const schedule = { file: 'f.yaml', faults: [5, 6, 7].map((atS) => ({ ...entry, atS })) };
  expect(scheduled([{ effectCount: 0 }], { schedule })).toEqual([true]);
  const plain = { atS: 5, forS: 1, fault: 'kill', on: [], settings: {}, line: 2 };
  const missed = { ...schedule, faults: [plain, ...schedule.faults] };
  expect(scheduled([{ effectCount: 0 }], { schedule: missed })).toEqual(['unknown', 'missed-aim']);
});

it('shrinking may remove such a fault or make it negligible, but a remaining one must have some effect', () => {
  const shrunk = { file: 'shrunk.json' };
  expect(scheduled([], shrunk)).toEqual([true]);
  expect(scheduled([NEGLIGIBLE], shrunk)).toEqual([true]);
  expect(scheduled([{ effectCount: 0 }], shrunk)).toEqual(['unknown', 'missed-aim']);
});

it('a failure without any success has tested something', () => {
  const reasons = (result, fields) =>
    verdictOfRun({
      scenario: { nemeses: [], ...fields },
      history: History.of([]),
      faults: [],
      results: [result],
      evidence: {},
    }).reasons;
  const shrunk = { file: 'shrunk.json' };
  expect(reasons(FAILED, shrunk)).toEqual(['any: x is lost']);
  expect(reasons(FAILED)).toEqual(['any: x is lost', 'no operation succeeded']);
  expect(reasons(PASSED, shrunk)).toEqual(['no operation succeeded, so nothing was tested']);
});

it('a reason names a check by its label, and its subject stays the checker', () => {
  const results = [{ ...FAILED, label: 'weaker' }];
  const run = { scenario: { nemeses: [] }, history: History.of([]), faults: [], results, evidence: {} };
  expect(verdictOfRun(run).causes[0]).toMatchObject({ subject: 'any', message: 'weaker: x is lost' });
});

it('a function that never succeeded is untested only if it was not tried while the system was healthy', () => {
  const stats = { untested: ['cas'], byF: {} };
  const results = [{ checker: 'stats', valid: 'unknown', summary: '', anomalies: [], stats }];
  const codeOf = (ops, faults) => verdict({ ops, faults, results, on: 'sim' })[1];
  const timeout = (atS) => [atS, atS + 1, 'timeout', 'cas'];
  expect(codeOf([timeout(0), BEFORE])).toBe('untested');
  expect(codeOf([BEFORE, timeout(5), AFTER], [kill(5, 6)])).toBe('untested');
  expect(codeOf([BEFORE, timeout(5), AFTER])).toBe('inconclusive');
  expect(codeOf([BEFORE, timeout(6.5), AFTER], [kill(5, 6)])).toBe('inconclusive');
  expect(codeOf([timeout(0)])).toBe('inconclusive');
});
