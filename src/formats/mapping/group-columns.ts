/** Finds, by their values alone, the columns that group records into transactions or into separate runs. */
import type { OpFields } from '../../store/op-parser.ts';
import { microName } from '../accesses.ts';
import { quotedNames } from '../field-names.ts';
import { wordOf } from '../outcome-words.ts';
import { shareState } from '../runs.ts';
import { numericTime } from '../times.ts';
import { boundaryOf, endsTransaction } from '../transactions.ts';
import { observes, resultIn, stores, valueId } from './data-columns.ts';
import type { Draft, SampledCall } from './draft.ts';
import { type Column, isBlank } from './profile.ts';
import { ignoring, type Question, whichColumn } from './question.ts';

/** A longer group is more likely a connection than a transaction. */
const STATEMENTS_MEAN_MAX = 32;
/** Single operations are visible at once. In transactions, that is a rare defect. */
const EARLY_READS_MAX = 3;

interface Row extends SampledCall {
  readonly client: unknown;
  readonly position: number;
  /** Times, or else the position in the file. */
  readonly start: number;
  readonly end: number;
}

function rowsOf({ mapping, calls }: Draft): Row[] {
  const timeIn = (record: OpFields | undefined, field: 'start' | 'end') =>
    record && numericTime(mapping.get(field, record) ?? mapping.get('time', record));
  return calls.map((call, position) => {
    const start = timeIn(call.request, 'start') ?? timeIn(call.request, 'end') ?? position;
    const client = mapping.get('process', call.request);
    return { ...call, client, position, start, end: timeIn(call.response, 'end') ?? start };
  });
}

/** Splits the rows wherever their id changes. Undefined if an id comes back after another. */
function blocksOf(rows: readonly Row[], idOf: (row: Row) => unknown): Row[][] | undefined {
  const blocks = new Map<unknown, Row[]>();
  let previous: unknown;
  for (const row of rows) {
    const id = idOf(row);
    if (isBlank(id)) continue;
    if (typeof id === 'object' || (id !== previous && blocks.has(id))) return undefined;
    if (id !== previous) blocks.set(id, []);
    blocks.get(id)!.push(row);
    previous = id;
  }
  return [...blocks.values()];
}

function byClient(rows: readonly Row[]): Row[][] {
  const clients = new Map<unknown, Row[]>(rows.map(({ client }) => [client, []]));
  for (const row of rows) clients.get(row.client)!.push(row);
  return [...clients.values()];
}

function byStart(rows: readonly Row[]): Row[] {
  return rows.toSorted((a, b) => a.start - b.start);
}

/**
 * Client 1 reads and writes with the id 7, and client 2 does so in between with the id 8. As single
 * operations the four rows are fine, but as transactions they lose an update. A request id has one row, a
 * host spans all rows of its client, and a batch number spans several clients, so none of those is asked
 * about.
 */
export function askAboutTransactions(draft: Draft): Question | undefined {
  const { mapping, profile } = draft;
  const isStatement = ({ kind }: SampledCall) => microName(kind) ?? boundaryOf(kind) ?? kind === 'delete';
  if (!draft.lacks('transaction') || !draft.calls.some(stores) || !draft.calls.every(isStatement))
    return undefined;
  const rows = byStart(rowsOf(draft).filter(({ request }) => profile.head.has(request)));
  const ends = rows.filter(({ kind }) => endsTransaction(kind));
  // A checker of the user's may know the functions of a Jepsen test, and the user may have skipped them.
  if (ends.some(({ f }) => mapping.hasJepsenForm || mapping.words.get(wordOf(f)) === 'skip'))
    return undefined;
  const hasBoundaries = ends.length > 0;
  // Single operations are often `aborted`, but hardly ever `committed`.
  const saysCommitted = draft.records.some((record) =>
    Object.values(record).some((each) => boundaryOf(each) === 'commit'),
  );
  const candidates = draft.spare().filter((column) => {
    const groups = statementGroups(draft, rows, column);
    if (groups === undefined || groups.every(({ length }) => length === 1)) return false;
    if (hasBoundaries)
      return groups.every((group) => !group.slice(0, -1).some(({ kind }) => endsTransaction(kind)));
    return interleave(groups) && (saysCommitted || resembleTransactions(draft, groups, column));
  });
  if (hasBoundaries) {
    // Each client's statements between two commits are a transaction, whether or not a column says so.
    mapping.columns.transaction = candidates.length === 1 ? candidates : mapping.columns.process;
    if (!mapping.has('transaction')) for (const { f } of ends) mapping.words.set(wordOf(f), 'skip');
    return undefined;
  }
  if (candidates.length === 0) return undefined;
  return {
    message: `${quotedNames(candidates.map(({ path }) => path))} may group the records into transactions`,
    answers: [...whichColumn('transaction', candidates).answers, ignoring(candidates)],
  };
}

/** The rows of each id, if a client finishes one id before it starts the next. */
function statementGroups({ mapping }: Draft, rows: readonly Row[], column: Column): Row[][] | undefined {
  const idOf = ({ request }: Row) => column.in(request);
  const sessions = byClient(
    mapping.has('process') ? rows : rows.map((row) => ({ ...row, client: idOf(row) })),
  );
  const groups = sessions.map((session) => blocksOf(session, idOf));
  if (groups.includes(undefined)) return undefined;
  const all = groups.flatMap((each) => each!);
  const isSequential = (group: readonly Row[]) =>
    group.every((row, i) => i === 0 || group[i - 1]!.end <= row.start);
  if (!mapping.has('process') && !all.every(isSequential)) return undefined;
  const isOwned = new Set(all.map((group) => idOf(group[0]!))).size === all.length;
  // Each client may count its own transactions, whereas a number that all clients share rises with the time.
  const isCounted =
    groups.some((own) => own!.length > 1) &&
    groups.every((own) => own!.every((group, i) => idOf(group[0]!) === Number(idOf(all[0]![0]!)) + i)) &&
    rows.some((row) =>
      rows.some((later) => row.end < later.start && Number(idOf(later)) < Number(idOf(row))),
    ) &&
    blocksOf(
      rows.toSorted((a, b) => a.position - b.position),
      idOf,
    ) === undefined;
  return isOwned || isCounted ? all : undefined;
}

/**
 * Whether a group starts inside another one. If none does, they ran one at a time, and grouping changes
 * nothing.
 */
function interleave(groups: readonly Row[][]): boolean {
  const sorted = groups.toSorted((a, b) => a[0]!.start - b[0]!.start);
  return sorted.some((group, i) => {
    const next = sorted[i + 1];
    return next !== undefined && group.length + next.length > 2 && next[0]!.start <= group.at(-1)!.end;
  });
}

function resembleTransactions(draft: Draft, groups: readonly Row[][], column: Column): boolean {
  const { mapping } = draft;
  const rows = groups.flat();
  const longer = groups.filter(({ length }) => length > 1);
  const isCommon = longer.length > 1 || longer[0]!.length * 2 >= rows.length;
  const ids = groups.map(([first]) => String(column.in(first!.request)));
  // In a file without clients, the ids may be those of the clients, unless new ones replace the old ones.
  const isPerClient = mapping.has('process')
    ? byClient(rows).length === groups.length
    : groups.length < 3 ||
      groups[0]!.at(-1)!.end >= groups.at(-1)![0]!.start ||
      ids.some((id, i) => i > 0 && id.localeCompare(ids[i - 1]!, 'en', { numeric: true }) < 0);
  if (!isCommon || isPerClient || rows.length > groups.length * STATEMENTS_MEAN_MAX) return false;
  const writers = new Map<string, Row[][]>();
  const versionOf = ({ request }: Row, value: unknown) => valueId([mapping.get('key', request), value]);
  for (const group of groups)
    for (const row of group.filter(stores)) {
      const version = versionOf(row, mapping.get('value', row.request));
      writers.set(version, [...(writers.get(version) ?? []), group]);
    }
  const isEarly = (read: Row) =>
    writers
      .get(versionOf(read, resultIn(draft, read.response ?? {})))
      ?.every((group) => !group.includes(read) && read.end < group.at(-1)!.start);
  return rows.filter((row) => observes(row) && isEarly(row)).length <= EARLY_READS_MAX;
}

/**
 * A column with the values 1, 1, 1, 2, 2, 2 may number runs that each start with an empty system, or batches
 * of one run. If a client's times start again with the next value, both readings are checked. Otherwise the
 * runs follow each other, and reading them as one can only add anomalies, so the question waits until one is
 * found.
 */
export function askAboutRuns(draft: Draft): Question | undefined {
  const { mapping, profile } = draft;
  if (!draft.lacks('run')) return undefined;
  const rows = rowsOf(draft);
  const sorted = byStart(rows);
  for (const column of draft.spare()) {
    const idOf = ({ request }: Row) => column.in(request);
    if (rows.some((row) => isBlank(idOf(row)))) continue;
    const blocks = blocksOf(rows, idOf) ?? blocksOf(sorted, idOf) ?? [];
    const heads = blocks
      .map((block) => block.filter(({ request }) => profile.head.has(request)))
      .filter(({ length }) => length > 0);
    const isPerClient =
      mapping.has('process') &&
      byClient(rows).length === blocks.length &&
      blocks.every((each) => byClient(each).length === 1);
    const isWhole = (block: readonly Row[]) => block.length > 1 && !block.every(observes);
    const complete = rows.every(({ request }) => profile.head.has(request)) ? heads : heads.slice(0, -1);
    if (blocks.length < 2 || isPerClient || !complete.every(isWhole) || carryValues(draft, heads)) continue;
    const question = {
      message: `${quotedNames([column.path])} may number separate runs, which each start with an empty system`,
      answers: [{ options: { fields: { run: column.path } }, needsSeparateRuns: true }, ignoring([column])],
    };
    if (restartTimes(blocks)) return question;
    mapping.deferredQuestions.push({ ...question, line: draft.line() });
  }
  return undefined;
}

function carryValues(draft: Draft, blocks: readonly Row[][]): boolean {
  const { mapping } = draft;
  return shareState(
    blocks.map((block) => ({
      passed: block
        .filter((row) => !observes(row) && row.kind !== 'add')
        .flatMap(({ request }) => [mapping.get('value', request), mapping.get('new', request)]),
      returned: block.filter(observes).map(({ response = {} }) => resultIn(draft, response)),
    })),
  );
}

/** Whether a client starts a call of one block before it has started all of the previous block. */
function restartTimes(blocks: readonly Row[][]): boolean {
  return blocks.slice(1).some((block, i) => {
    const latest = new Map(byStart(blocks[i]!).map(({ client, start }) => [client, start]));
    return block.some(({ client, start }) => start < (latest.get(client) ?? start));
  });
}
