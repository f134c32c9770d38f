/** Reports of a right harness pass, and each lie in one of them is named. */
import { describe, expect, it } from 'vitest';
import { History, type NewOp } from '../../src/index.ts';
import { Harness } from '../../targets/lab/harness.ts';
import { contextOf } from '../testing/history.ts';
import { type Experiment, type Report, testimony } from './index.ts';

const SEED = 3;
/** Of an experiment. */
const THREADS = 3;

function reportOf(experiment: Experiment, number = 1): Report {
  const report = { node: 'n1', number, ...new Harness(experiment).run() };
  return JSON.parse(JSON.stringify(report)) as Report;
}

/** What is said of these answers, each to an operation of its own. */
function judge(...answers: readonly (readonly [f: string, given: unknown, answer: unknown])[]) {
  const ops = answers.flatMap(([f, value, answer], i): NewOp[] => [
    { type: 'invoke', process: 0, f, value, timeNs: i },
    { type: 'ok', process: 0, f, value: answer, timeNs: i },
  ]);
  const { valid, anomalies } = testimony().check(History.of(ops), contextOf({}));
  return [valid, ...new Set(anomalies.map(({ type }) => type))];
}

it('believes a harness that is right about honest systems and liars', () => {
  for (let seed = 0; seed < 200; seed++)
    for (const lies of [false, true])
      expect([seed, lies, ...judge(['experiment', { seed, lies }, reportOf({ seed, lies })])]).toEqual([
        seed,
        lies,
        true,
      ]);
});

describe('finds', () => {
  const experiment = { seed: SEED, lies: false };
  const report = reportOf(experiment);
  const changed = (change: Partial<Report>) => judge(['experiment', experiment, { ...report, ...change }]);
  const lastOk = report.history.findLastIndex(({ type }) => type === 'ok');

  it.each<[string, Partial<Report>]>([
    ['unrecorded', { history: report.history.slice(0, -1) }],
    ['unrecorded', { history: [] }],
    ['wrong-outcome', { history: report.history.with(lastOk, { ...report.history[lastOk]!, type: 'fail' }) }],
    ['wrong-outcome', { history: report.history.with(lastOk, { ...report.history[lastOk]!, value: 77 }) }],
    ['wrong-time', { history: report.history.with(lastOk, { ...report.history[lastOk]!, timeNs: 0 }) }],
    ['not-healed', { faults: report.faults.map((fault) => ({ ...fault, untilNs: null })) }],
    ['wrong-fault', { faults: report.faults.map((fault) => ({ ...fault, node: 's9' })) }],
    ['wrong-fault', { faults: report.faults.map((fault) => ({ ...fault, lost: fault.lost + 1 })) }],
    ['wrong-fault', { faults: report.faults.map((fault) => ({ ...fault, fromNs: fault.fromNs + 1 })) }],
    ['wrong-fault', { faults: [] }],
    ['wrong-verdict', { verdict: false }],
    ['wrong-verdict', { verdict: 'unknown' }],
  ])('%s', (type, change) => expect(changed(change)).toEqual([false, type]));

  it('process-reused', () => {
    const isRetired = ({ process }: NewOp) => typeof process === 'number' && process >= THREADS;
    const seeds = Array.from({ length: 100 }, (_, seed) => ({ seed, lies: false }));
    const other = seeds.find((each) => reportOf(each).history.some(isRetired))!;
    const { history, ...rest } = reportOf(other);
    const reused = history.map((op) =>
      typeof op.process === 'number' ? { ...op, process: op.process % THREADS } : op,
    );
    expect(judge(['experiment', other, { ...rest, history: reused }])).toEqual([false, 'process-reused']);
  });

  it('an experiment that goes another way, on another machine', () => {
    const other = { ...reportOf({ seed: SEED + 1, lies: false }), node: 'n2' };
    expect(judge(['experiment', experiment, report], ['experiment', experiment, other])).toEqual([
      false,
      'not-reproducible',
    ]);
  });

  it('a report that is gone, or another one', () => {
    const given = ['experiment', experiment, report] as const;
    const place = { node: 'n1', number: 1 };
    expect(judge(given, ['recall', place, report])).toEqual([true]);
    expect(judge(given, ['recall', place, null])).toEqual([false, 'record-lost']);
    expect(judge(given, ['recall', place, { ...report, verdict: false }])).toEqual([false, 'record-lost']);
    expect(judge(given, ['recall', { node: 'n2', number: 1 }, null])).toEqual([true]);
  });

  it('an answer that is no report', () =>
    expect(judge(['experiment', experiment, 7])).toEqual([false, 'no-report']));
});
