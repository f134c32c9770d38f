/** The parts of a suite's page that span nights and cells: the status of each property, and the coverage. */
import {
  type NightStatus,
  nightName,
  type SuiteHistory,
  type SuiteOutcome,
  subjectName,
} from '../../../../src/index.ts';
import { countText, plural } from '../../../html/index.ts';

/** As many marks fit on a phone. */
const NIGHTS_SHOWN = 14;
const SIGNS = { passed: '✓', failed: '✗', unknown: '?', untested: '·' } as const;
const CODE_NOUNS = { function: 'functions', catch: 'catch blocks' } as const;

export function nightsView(statuses: readonly NightStatus[], { nights }: SuiteHistory) {
  const marks = nights
    .map((night, i) => {
      const status = statuses[i] ?? 'untested';
      return { status, sign: SIGNS[status], title: `${nightName(night, nights)}: ${status}` };
    })
    .slice(-NIGHTS_SHOWN);
  return { marks, label: `Oldest first: ${marks.map(({ status }) => status).join(', ')}` };
}

/** The history has the failing properties first, and so their subjects come first. */
export function propertiesView(history: SuiteHistory | undefined) {
  if (history === undefined || history.properties.length === 0) return null;
  const rowsOf = (subject: string) =>
    history.properties
      .filter((each) => each.subject === subject)
      .map(({ kind, name, seeds, statuses }) => ({
        kind,
        name,
        isChecker: kind === 'checker',
        tonight: seedsText(seeds, statuses.at(-1)),
        nights: nightsView(statuses, history),
      }));
  const subjects = [...new Set(history.properties.map(({ subject }) => subject))];
  const shown = history.nights.slice(-NIGHTS_SHOWN);
  return {
    span:
      shown.length === 1
        ? 'in this suite run'
        : `in the ${shown.length} suite runs since ${nightName(shown[0]!, shown)}`,
    subjects: subjects.map((subject) => ({ subject: subjectName(subject), rows: rowsOf(subject) })),
  };
}

function seedsText({ failing, runs }: { failing: number; runs: number }, status?: NightStatus): string {
  if (failing > 0) return `fails in ${countText(failing)} of ${plural(runs, 'seed')}`;
  if (status === 'failed') return 'fails in a retry';
  return runs === 0 ? '' : `checked in ${plural(runs, 'seed')}`;
}

export function coverageView(
  { faults, code }: NonNullable<SuiteOutcome['coverage']> = { faults: [], code: [] },
) {
  return {
    faults: faults.map(({ subject, nemeses, missedPairs, isMostlyDown }) => ({
      subject: subjectName(subject),
      isMostlyDown,
      nemeses: nemeses.map(({ name, faults, ok }) => ({
        name,
        faults: countText(faults),
        ok: countText(ok),
      })),
      missedPairs: missedPairs.map((pair) => pair.join(' and ')).join('; '),
    })),
    code: code.map(({ kind, total, reached, neverRan }) => ({
      title: `${countText(reached)} of ${countText(total)} ${CODE_NOUNS[kind]} ran`,
      summary: `${neverRan.length < total - reached ? `The first ${neverRan.length}` : 'Those'} that never ran`,
      neverRan,
    })),
  };
}
