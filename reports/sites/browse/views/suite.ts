/** The page of a suite, for triage: what is new, what is known, every property, and then the coverage. */
import {
  anomalyMessage,
  bisectCommand,
  type CellChange,
  type CellOutcome,
  cellCount,
  cellName,
  cellsWithOwnRun,
  earlierNightName,
  failureLabel,
  failureSentences,
  failureTitle,
  foundIn,
  greenText,
  groupedByBug,
  historySentences,
  isNews,
  METRICS,
  namedMatrixOf,
  ownCells,
  rerunCommand,
  type SuiteFailure,
  type SuiteOutcome,
  seedCount,
  subjectName,
  trackedIn,
  wayHeading,
  withShortCommits,
} from '../../../../src/index.ts';
import {
  capitalised,
  commandPieces,
  countText,
  longDurationText,
  plural,
  verdictLabel,
} from '../../../html/index.ts';
import { countsText, dateText } from './labels.ts';
import { coverageView, nightsView, propertiesView } from './suite-nights.ts';

/** Size of a sparkline; must match the template. */
const SPARK = { width: 100, height: 18 } as const;

const ACKNOWLEDGED = { name: 'unknown', sign: '✗', word: 'acknowledged' } as const;

export function suiteView(outcome: SuiteOutcome) {
  const { name, git, startedAt, valid, failures, gone, troubles, previous, totals } = outcome;
  const cells = ownCells(outcome);
  const { columns, rows } = namedMatrixOf(cells);
  const cellView = (cell: CellOutcome) => ({
    ...cell,
    name: cellName(cell.id),
    reason:
      cell.valid === false
        ? anomalyMessage({
            reason: cell.reason ?? '',
            checker: failures.find(({ id }) => id === cell.failure)?.checker,
          })
        : cell.reason,
    status: cell.isAcknowledged ? ACKNOWLEDGED : verdictLabel(cell.valid),
    ran: seedCount(cell, countText),
    href: cell.report ?? failures.find(({ id }) => id === cell.failure)?.report ?? null,
  });
  const ownRuns = cellsWithOwnRun(outcome).map((cell, i) => ({
    ...cellView(cell),
    commandId: `cell-${i + 1}`,
    command: cell.reproduce ? commandPieces(cell.reproduce) : null,
  }));
  const cards = groupedByBug(failures).map((ways) => ({
    ...bugView(ways[0], outcome),
    ways: ways.map((way) => ({
      ...wayView(way, failures.indexOf(way), outcome),
      heading: wayHeading(way, ways, outcome),
      isOpen: isNews(way) && way === ways[0],
      otherCells: ownRuns.filter((cell) => cell.failure === way.id),
    })),
  }));
  const goneViews = groupedByBug(gone).map(([each, ...others]) => ({
    ...each,
    others: others.map(({ id, evidence }) => ({ evidence, ...pastOf(id, outcome) })),
    subject: subjectName(each.subject),
    title: each.title ?? null,
    reason: anomalyMessage(each) === each.title ? null : anomalyMessage(each),
    ...pastOf(each.id, outcome),
  }));
  return {
    title: `Suite ${name}`,
    status: verdictLabel(valid),
    sentence: headlineOf({ ...outcome, cells }),
    name,
    rerun: { id: 'rerun', command: commandPieces(rerunCommand(outcome)) },
    shard: outcome.shard ?? null,
    warnings: outcome.warnings ?? [],
    git: git && withShortCommits(git),
    startedAt,
    date: dateText(startedAt),
    previous: previous && earlierNightName(previous, outcome),
    counts: countsOf(cells),
    failures: cards,
    gone: goneViews,
    properties: propertiesView(outcome.history),
    coverage: coverageView(outcome.coverage),
    changes: outcome.changes.map((change) => changeView(change, outcome)),
    troubles: troubles.map((each) => ({ ...each, where: cellName(each.where) })),
    columns,
    rows: rows.map((row) => ({ name: row.name, cells: row.cells.map((cell) => cell && cellView(cell)) })),
    regressions: cells.filter(({ isRegression }) => isRegression).map(cellView),
    unknownCells: ownRuns.filter((cell) => cell.valid === 'unknown'),
    figures: [
      { name: 'seeds', value: countText(totals.seeds) },
      {
        name: totals.probes === undefined ? 'operations' : 'probes',
        value: countText(totals.probes ?? totals.operations),
      },
      { name: 'faults', value: countText(totals.faults) },
      { name: 'total run time', value: longDurationText(totals.ownMs) },
    ],
  };
}

function headlineOf(outcome: SuiteOutcome): string {
  const { troubles, cells, valid } = outcome;
  const failures = groupedByBug(outcome.failures).map((ways) => ({
    ...ways[0],
    newCells: ways.flatMap(({ newCells = [] }) => newCells),
  }));
  const gone = groupedByBug(outcome.gone).map(([first]) => first);
  const unaccepted = failures.filter(({ acknowledged }) => !acknowledged);
  const open = unaccepted.filter(({ mayBeAnotherBug }) => !mayBeAnotherBug);
  const known = open.filter(({ isNew }) => !isNew);
  const reopened = known.filter(({ wronglyFixedIn }) => wronglyFixedIn !== undefined).length;
  const counts = [
    [open.filter(({ isNew, isRelapse }) => isNew && !isRelapse).length, 'new failure', ''],
    [unaccepted.length - open.length, 'failure', ' with the symptom of a fixed one'],
    [open.filter(({ isRelapse }) => isRelapse).length, 'relapse', ''],
    [new Set(known.flatMap(({ newCells }) => newCells)).size, 'test case', ' turned red'],
    [reopened, 'failure', ' wrongly called fixed'],
    [known.length - reopened, 'failure', ' seen before'],
    [failures.length - unaccepted.length, 'failure', ' acknowledged'],
    [gone.filter(({ wasTested }) => wasTested).length, 'failure', ' fixed'],
    [gone.filter(({ wasTested }) => !wasTested).length, 'failure', ' not known to be fixed'],
    [troubles.filter(({ isShard }) => !isShard).length, 'run', ' could not be executed'],
    [troubles.filter(({ isShard }) => isShard).length, 'shard', ' missing or incomplete'],
    [
      failures.length === 0 && gone.length === 0
        ? 0
        : cells.filter((cell) => cell.valid === 'unknown').length,
      'test case',
      ' unknown',
    ],
  ] as const;
  const parts = counts.flatMap(([count, noun, rest]) => (count === 0 ? [] : plural(count, noun) + rest));
  if (parts.length > 0) return capitalised(parts.join(', '));
  return valid === true ? `No failure in ${cellCount(cells)}` : 'No failure, but testing was incomplete';
}

function countsOf(cells: readonly CellOutcome[]): string {
  const of = (verdict: CellOutcome['valid']) => cells.filter(({ valid }) => valid === verdict).length;
  return countsText({ valid: of(true), invalid: of(false), unknown: of('unknown'), unfinished: 0 });
}

/** A metric's change, with a sparkline of the preceding suite runs. */
function changeView({ cell, name, from, to, isWorse }: CellChange, { cells }: SuiteOutcome) {
  const { trend } = cells.find(({ id }) => id === cell)!;
  const values = trend.flatMap((figures) => figures[name] ?? []);
  const most = Math.max(...values, Number.MIN_VALUE);
  const x = (i: number) => ((i * SPARK.width) / Math.max(1, values.length - 1)).toFixed(1);
  const y = (value: number) => (SPARK.height * (1 - value / most)).toFixed(1);
  return {
    cell: cellName(cell),
    what: METRICS[name].doc,
    from: countText(from),
    to: countText(to),
    word: isWorse ? 'worse' : 'better',
    tone: isWorse ? 'invalid' : 'valid',
    points: values.map((value, i) => `${x(i)},${y(value)}`).join(' '),
  };
}

function pastOf(id: string, outcome: SuiteOutcome) {
  const tracked = trackedIn(outcome, id);
  return (
    tracked && {
      history: historySentences(id, outcome).join(' '),
      // A single mark would only repeat that the failure is on this page.
      nights: outcome.history!.nights.length > 1 ? nightsView(tracked.statuses, outcome.history!) : null,
    }
  );
}

function bugView(failure: SuiteFailure, outcome: SuiteOutcome) {
  const { id, acknowledged, subject } = failure;
  return {
    id,
    title: failureTitle(failure),
    subject: subjectName(subject),
    conclusion: failureSentences(failure).join(' '),
    age: failureLabel(failure, outcome),
    tone: acknowledged ? 'unknown' : 'invalid',
    isNews: isNews(failure),
  };
}

function wayView(failure: SuiteFailure, i: number, outcome: SuiteOutcome) {
  const { id, sameAs, reproduce, shrunk, needs, signature } = failure;
  const bisect = bisectCommand(failure);
  return {
    ...failure,
    ...pastOf(id, outcome),
    number: i + 1,
    foundIn: foundIn(failure).join('; '),
    command: commandPieces(reproduce),
    bisect: bisect ? { id: `bisect-${i + 1}`, command: commandPieces(bisect) } : null,
    green: greenText(failure),
    signature: needs ? signature : null,
    text: sameAs === undefined ? `failures/${id}.md` : null,
    shrunk: shrunk === null ? null : { ...shrunk, steps: shrunk.steps.join('\n') },
  };
}
