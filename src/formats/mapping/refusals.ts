/** Finds, by its values alone, a column that marks the updates that the system did not acknowledge. */
import { quotedNames } from '../field-names.ts';
import { holdsSizes, observes, resultIn, valueId } from './data-columns.ts';
import type { Draft } from './draft.ts';
import { type Column, isBlank } from './profile.ts';
import { byClient, byStart, type Row, rowsOf } from './rows.ts';

/** A column with more values than these, or with more that stand for success, is a measurement. */
const CODES_MAX = 8;
const SUCCESS_CODES_MAX = 2;
/** Stands for all revisions, ids or other values that a response may carry. No code has a plus sign. */
const ANY_VALUE = '+';

/** A cell as `--fields unacknowledged=NAME:CODE+CODE` spells it. */
export function codeOf(cell: unknown): string {
  return isBlank(cell) ? '' : valueId(cell).replaceAll('+', '%2B');
}

/**
 * Three writes have 0, 3 and 0 in a column. Reads return the first and the third, but not the second, so 3
 * may be the code of a refusal. Taking such updates as `info` can only hide anomalies, so the question waits
 * until one is found. A column that has nothing to do with the outcome also marks updates that reads return.
 */
export function askAboutRefusals(draft: Draft): undefined {
  const { mapping } = draft;
  const candidates = refusalMarks(draft, [...draft.spare(), ...mapping.columns.output]);
  if (candidates.length === 0) return;
  mapping.deferredQuestions.push({
    message: refusalHint(candidates),
    line: draft.line(),
    answers: [
      ...candidates.map(({ column, codes }) => ({
        options: { fields: { unacknowledged: `${column.path}:${codes.join('+')}` } },
      })),
      { options: { fields: { unacknowledged: '' } }, isLiteral: true },
    ],
  });
}

export function refusalHint(marks: readonly { column: Column }[]): string {
  return (
    `${quotedNames(marks.map(({ column }) => column.path))} may mark the updates that were refused, because ` +
    'reads hardly return the updates that have certain values there; with --fields unacknowledged=NAME:VALUE, ' +
    'such an update need not take effect, and with an empty --fields unacknowledged= no column marks a refusal'
  );
}

export function refusalMarks(
  draft: Draft,
  columns: readonly Column[],
): { column: Column; codes: string[] }[] {
  if (!draft.lacks('unacknowledged') || draft.mapping.hasJepsenForm || columns.length === 0) return [];
  // The sample has the first call with each code, wherever it is in the file.
  const requests = new Set(draft.consecutiveCalls.map(({ request }) => request));
  const calls = [...draft.consecutiveCalls, ...draft.calls.filter(({ request }) => !requests.has(request))];
  const rows = byStart(rowsOf(draft, calls)).filter(({ response }) => response);
  const seen = seenUpdates(draft, rows);
  const clients = draft.mapping.has('process') ? byClient(rows) : [];
  return columns
    .filter((column) => !holdsSizes(draft, column))
    .map((column) => {
      const codeIn = ({ response }: Row) => codeOf(column.in(response!));
      const codes = refusalCodes(draft, rows, seen, codeIn, clients);
      // Each accepted update may have a value of its own, where a refused one has none, 0 or -1.
      const absenceIn = (row: Row) => (Number(codeIn(row)) <= 0 ? codeIn(row) : ANY_VALUE);
      // A counter is 0 only at its start.
      const isCounter = rows.every(
        (row, i) =>
          absenceIn(row) === ANY_VALUE || (codeIn(row) === '0' && codeIn(rows[i - 1] ?? row) === '0'),
      );
      if (codes.length > 0 || isCounter) return { column, codes };
      const mayBeHost = clients.every((own) => Map.groupBy(own, codeIn).size === 1);
      return { column, codes: refusalCodes(draft, rows, seen, absenceIn, mayBeHost ? clients : []) };
    })
    .filter(({ codes }) => codes.length > 0 && !codes.includes(ANY_VALUE));
}

/** The updates whose value a read of their key returns, before the same value is written again. */
function seenUpdates(draft: Draft, rows: readonly Row[]): Set<Row> {
  const { mapping } = draft;
  const [latest, seen] = [new Map<string, Row>(), new Set<Row>()];
  const timeOf = (row: Row) => (observes(row) ? row.end : row.start);
  for (const row of rows.toSorted((a, b) => timeOf(a) - timeOf(b))) {
    const { request, response, kind } = row;
    const versionOf = (value: unknown) => valueId([mapping.get('key', request), valueId(value ?? '')]);
    if (observes(row)) {
      const result = resultIn(draft, response!);
      for (const value of [result, ...(Array.isArray(result) ? result : [])]) {
        const update = latest.get(versionOf(value));
        if (update !== undefined) seen.add(update);
      }
    } else {
      const value = mapping.get('new', request) ?? mapping.get('value', request);
      latest.set(versionOf(kind === 'cas' ? [value].flat().at(-1) : value), row);
    }
  }
  return seen;
}

/** The codes whose updates reads return less than half as often as those with the usual code. */
function refusalCodes(
  draft: Draft,
  rows: readonly Row[],
  seen: ReadonlySet<Row>,
  codeIn: (row: Row) => string,
  clients: readonly Row[][],
): string[] {
  const updates = rows.filter((row) => !observes(row));
  const groups = [...Map.groupBy(updates, codeIn).values()];
  const seenCount = (group: readonly Row[]) => group.filter((row) => seen.has(row)).length;
  const [usual] = groups.toSorted((a, b) => seenCount(b) - seenCount(a));
  if (usual === undefined || groups.length > CODES_MAX) return [];
  const [usualCode, reads] = [codeIn(usual[0]!), rows.filter(observes)];
  const isCommon = usual.length > 1 || (usualCode !== '' && reads.every((row) => codeIn(row) === usualCode));
  // A read that returns data was not refused. If all such reads have one code, it may only be a default.
  const answered = new Set(reads.filter(({ response }) => !isBlank(resultIn(draft, response!))).map(codeIn));
  const marked = groups
    .filter((group) => seenCount(group) / group.length < seenCount(usual) / usual.length / 2)
    .filter(([first]) => answered.size < 2 || !answered.has(codeIn(first!)));
  if (!isCommon || groups.length - marked.length > SUCCESS_CODES_MAX) return [];
  const codes = marked.map(([first]) => codeIn(first!));
  const isMarked = (row: Row) => codes.includes(codeIn(row));
  // A host marks all calls of its clients, and the size of a value marks all deletes.
  const marksWhole = (parts: readonly Row[][]) =>
    parts.every((part) => !part.some(isMarked) || (part.length > 1 && part.every(isMarked)));
  const functions = [...Map.groupBy(updates, ({ kind }) => kind).values()];
  return (clients.length > 0 && marksWhole(clients)) || marksWhole(functions) ? [] : codes;
}
