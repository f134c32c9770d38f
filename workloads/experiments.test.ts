import { expect, it } from 'vitest';
import type { Experiment, Report } from '../checkers/testimony/index.ts';
import type { Invocation } from '../src/index.ts';
import { Harness } from '../targets/lab/harness.ts';
import { scaled } from '../test/tiers.ts';
import experiments from './experiments.ts';
import { checkHistory, OPTIONS, runAgainst } from './testing/run-workload.ts';

/** A single-machine lab that may lose its reports. */
function lab(forgets: boolean) {
  const reports: Report[] = [];
  return ({ f, value }: Invocation) => {
    if (f === 'recall') {
      const { number } = value as Report;
      return { type: 'ok', value: (forgets && number % 10 === 0 ? null : reports[number]) ?? null } as const;
    }
    const report = { node: 'n1', number: reports.length, ...new Harness(value as Experiment).run() };
    reports.push(report);
    return { type: 'ok', value: report } as const;
  };
}

it('passes a correct lab, and finds one that loses reports', () => {
  const options = { ...OPTIONS, opCount: scaled(200, 2000) };
  const of = (forgets: boolean) => checkHistory(experiments, runAgainst(experiments, lab(forgets), options));
  expect(of(false).valid).toBe(true);
  expect(of(true).results.testimony!.anomalies[0]!.type).toBe('record-lost');
});
