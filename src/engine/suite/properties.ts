/** The status of every checker and assertion in one night, added to those of the earlier nights. */
import { mergeAssertions } from '../../core/assertion.ts';
import type { NightStatus, TrackedProperty } from '../../views/suite-history.ts';
import { subjectOf } from './failure-kind.ts';
import type { Finding } from './triage.ts';
import type { UnitResult } from './unit.ts';

const PROPERTIES_MAX = 5000;
const CHECKER = 'checker';
/** Over the seeds of a night, a later status replaces an earlier one. */
const PRECEDENCE: readonly NightStatus[] = [null, 'unknown', 'passed', 'failed'];

type Name = Pick<TrackedProperty, 'subject' | 'kind' | 'name'>;

export interface PropertyNight {
  readonly results: readonly UnitResult[];
  /** Failures that no seed found, but a retry did. */
  readonly retried: readonly Finding[];
  /** Appends a status to those of the earlier nights. */
  extend(statuses: readonly NightStatus[], status: NightStatus): NightStatus[];
}

export function propertiesOf(
  earlier: readonly TrackedProperty[],
  { results, retried, extend }: PropertyNight,
): TrackedProperty[] {
  const all = new Map<
    string,
    Name & { before: readonly NightStatus[]; status: NightStatus; runs: number; failing: number }
  >();
  const entryOf = ({ subject, kind, name }: Name) => {
    const key = JSON.stringify([subject, kind, name]);
    if (!all.has(key)) all.set(key, { subject, kind, name, before: [], status: null, runs: 0, failing: 0 });
    return all.get(key)!;
  };
  for (const each of earlier) entryOf(each).before = each.statuses;
  for (const [name, status] of results.flatMap(statusesOf)) {
    const entry = entryOf(name);
    if (PRECEDENCE.indexOf(status) > PRECEDENCE.indexOf(entry.status)) entry.status = status;
    entry.runs++;
    if (status === 'failed') entry.failing++;
  }
  for (const { subject, checker, run, assertions = [] } of retried) {
    entryOf({ subject, kind: CHECKER, name: checker }).status = 'failed';
    for (const { kind, message } of assertions)
      entryOf({ subject: run?.scenario.target ?? subject, kind, name: message }).status = 'failed';
  }
  const rank = ({ statuses }: TrackedProperty) =>
    ['failed', 'unknown', 'passed', null].indexOf(statuses.at(-1)!);
  return [...all]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, { before, status, runs, failing, ...name }]) => ({
      ...name,
      seeds: { failing, runs },
      statuses: extend(before, status),
    }))
    .filter(({ statuses }) => statuses.some((status) => status !== null))
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, PROPERTIES_MAX);
}

function statusesOf(result: UnitResult): (readonly [Name, NightStatus])[] {
  const { scenario, valid, checkers = [], anomalies, causes = [], assertions = [] } = result;
  // An anomaly in a run that does not replay proves nothing.
  const violated = valid === false ? 'failed' : 'unknown';
  const statusOf = (name: string): NightStatus => {
    if (anomalies.some(({ checker }) => checker === name)) return violated;
    const isUntested = causes.some(({ code, subject }) => subject === name || code === 'nothing-succeeded');
    return isUntested ? 'unknown' : 'passed';
  };
  const names = new Set([...checkers, ...anomalies.map(({ checker }) => checker)]);
  const words = { passed: 'passed', failed: violated, unmet: 'unknown' } as const;
  return [
    ...[...names].map(
      (name) => [{ subject: subjectOf(scenario), kind: CHECKER, name }, statusOf(name)] as const,
    ),
    // As in the verdict, any workload of the target may meet an assertion.
    ...mergeAssertions(assertions).map(
      ({ kind, message, status }) =>
        [{ subject: scenario.target, kind, name: message }, words[status]] as const,
    ),
  ];
}
