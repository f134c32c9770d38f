/**
 * How a suite's nights, commits and cells are named for readers. Their stored ids cannot change, because
 * seeds and the history of failures derive from them.
 */
import { type CellOutcome, matrixOf, type SuiteMatrix, type SuiteOutcome } from './suite.ts';
import type { SuiteNight } from './suite-history.ts';
import { testedName } from './tested-name.ts';

/** Enough for git to find the commit in a large repository. */
const COMMIT_DIGITS = 10;

export function withShortCommits(text: string): string {
  return text.replace(/\b[0-9a-f]{40,64}\b/g, (commit) => commit.slice(0, COMMIT_DIGITS));
}

/** For a stored subject, which starts with its target and its workload. */
export function subjectName(subject: string): string {
  return subject.replace(/^(\S+) (\S+)/, (_, target, workload) => testedName({ target, workload }));
}

/** For the id or the column of a cell: `raft register / random faults`. */
export function cellName(id: string): string {
  return subjectName(id).replace(/\bdrawn faults\b/, 'random faults');
}

/** The seeds of a cell in the matrix: `3`, or `1/3` if one of them is invalid. */
export function seedCount({ ran, failing = 0 }: CellOutcome, format: (n: number) => string = String): string {
  return failing === 0 ? format(ran) : `${format(failing)}/${format(ran)}`;
}

/** `3 test cases and 1 regression` */
export function cellCount(cells: readonly Pick<CellOutcome, 'isRegression'>[]): string {
  if (cells.length === 0) return '0 test cases';
  const regressions = cells.filter(({ isRegression }) => isRegression).length;
  const counts = [
    [cells.length - regressions, 'test case'],
    [regressions, 'regression'],
  ] as const;
  return counts
    .flatMap(([count, noun]) =>
      count === 0 ? [] : `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`,
    )
    .join(' and ');
}

export function namedMatrixOf(cells: readonly CellOutcome[]): SuiteMatrix {
  const { columns, rows } = matrixOf(cells);
  return {
    columns: columns.map(cellName),
    rows: rows.map((row) => ({ ...row, name: subjectName(row.name) })),
  };
}

/**
 * The night's date in UTC, with the time if another night has that date. Old outcomes may have only an id.
 */
export function nightName({ night, startedAt }: SuiteNight, nights: readonly SuiteNight[] = []): string {
  if (!startedAt) return withShortCommits(night);
  const date = startedAt.slice(0, 10);
  const isShared = nights.some((each) => each.startedAt !== startedAt && each.startedAt.startsWith(date));
  return isShared ? `${date} ${startedAt.slice(11, 16)}` : date;
}

/** The name of the latest night before this outcome that has the id. */
export function earlierNightName(id: string, { history }: SuiteOutcome): string {
  const { nights = [], failures = [] } = history ?? {};
  // A failure also remembers nights that are older, or that belong to another suite.
  const known = [...failures.map(({ firstSeen }) => firstSeen), ...nights.slice(0, -1)];
  const found = known.findLast(({ night }) => night === id);
  return found === undefined ? withShortCommits(id) : nightName(found, nights);
}
