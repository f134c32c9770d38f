/**
 * Asks about the remaining columns that only writes or only reads fill. Such a column may be an argument or a
 * result that changes what a register may return.
 */
import { fieldNamed, quotedNames } from '../field-names.ts';
import { flagOf, looksLikeError, meaningOfWord, wordOf } from '../outcome-words.ts';
import { numericTime } from '../times.ts';
import { isOverwrite, isPlaceholder, isRead } from '../vocabulary.ts';
import { resultIn, valueId } from './data-columns.ts';
import type { Draft, SampledCall } from './draft.ts';
import type { Column } from './profile.ts';
import { ignoring, type Question, whichColumn } from './question.ts';
import { refusalHint, refusalMarks } from './refusals.ts';

/** After more writes than these, a column with only 0 and 1 is a flag, and not a revision. */
const WRITES_WITH_ONE_REVISION_MAX = 4;

function registerCalls({ calls }: Draft): { reads: SampledCall[]; writes: SampledCall[] } {
  return {
    reads: calls.filter(({ kind }) => isRead(kind)),
    writes: calls.filter(({ kind }) => isOverwrite(kind)),
  };
}

export function askAboutPreviousValues(draft: Draft): Question | undefined {
  const { mapping } = draft;
  if (!draft.lacks('previous')) return undefined;
  const { reads, writes } = registerCalls(draft);
  const argument = ({ request }: SampledCall) =>
    valueId(mapping.get('value', request) ?? mapping.get('new', request));
  const written = new Set(writes.map(argument));
  const candidates = draft.spare().filter((column) => {
    const cell = ({ response }: SampledCall) => response && column.in(response);
    const returning = writes.filter((call) => cell(call) && draft.profile.head.has(call.request));
    const replaced = returning.filter(
      (call) => written.has(valueId(cell(call))) && valueId(cell(call)) !== argument(call),
    );
    // The first write of a key replaces nothing, whereas every write has a revision or a size.
    return replaced.length > returning.length / 2 && !writes.every(cell) && !reads.some(cell);
  });
  if (candidates.length === 0) return undefined;
  return {
    message: `${quotedNames(candidates.map(({ path }) => path))} may hold the value that a write replaced`,
    // A column that is not the previous value may still be a TTL, so it is not ignored yet.
    answers: [
      { options: { fields: { previous: '' } }, isLiteral: true },
      ...whichColumn('previous', candidates).answers,
    ],
  };
}

export function askAboutExpiry(draft: Draft): Question | undefined {
  const { reads, writes } = registerCalls(draft);
  const findsNothing = ({ response }: SampledCall) => response && isPlaceholder(resultIn(draft, response));
  if (!draft.lacks('ttl') || (draft.profile.isComplete && !reads.some(findsNothing))) return undefined;
  const results = new Set(reads.map(({ response = {} }) => valueId(resultIn(draft, response))));
  // A number that only failed writes have is the code of their error. A value that is read was stored.
  const stored = writes.filter(
    (call) => !reportsError(draft, call) || results.has(valueId(draft.mapping.get('value', call.request))),
  );
  const candidates = quantityArguments(draft, stored).filter(
    (column) => !reads.some(({ request }) => column.in(request)),
  );
  return argumentQuestion(draft, 'ttl', candidates, 'may make a written value expire');
}

/** In a record that is only a request, a number cannot be a part of the error. */
function reportsError({ mapping }: Draft, { request, response }: SampledCall): boolean {
  if (request !== response) return false;
  const statuses = mapping.outcomeColumns.filter(({ role }) => role === 'status').map(({ column }) => column);
  const isError = (cell: unknown) =>
    typeof cell === 'string' && (looksLikeError(cell) || (meaningOfWord(wordOf(cell)) ?? 'ok') !== 'ok');
  return [...mapping.columns.type, ...mapping.columns.error, ...statuses].some((each) =>
    isError(each.in(response)),
  );
}

export function askAboutRevisions(draft: Draft): Question | undefined {
  const { reads, writes } = registerCalls(draft);
  if (!draft.lacks('revision') || writes.length === 0) return undefined;
  // Where writes have revisions too, one that every successful read has is a result and not an argument.
  const candidates = quantityArguments(draft, reads).filter(
    (column) =>
      !writes.some(({ request }) => column.in(request)) ||
      (writes.every(({ request }) => column.in(request)) &&
        reads.some(({ request, response }) => response && resultIn(draft, response) && !column.in(request))),
  );
  const isFlag = (column: Column) =>
    writes.length > WRITES_WITH_ONE_REVISION_MAX &&
    draft.share(column, (each) => flagOf(each) !== undefined) === 1;
  return argumentQuestion(
    draft,
    'revision',
    candidates.filter((column) => !isFlag(column)),
    'may make a read return an earlier state',
  );
}

/** The spare columns in which these calls pass a positive number, a date, or a span such as `5s`. */
function quantityArguments(draft: Draft, calls: readonly SampledCall[]): Column[] {
  const requests = calls
    .map(({ request }) => request)
    .filter((request) => draft.mapping.shape !== 'events' || draft.isInvocation(request));
  const isQuantity = (value: unknown) =>
    numericTime(typeof value === 'string' ? value.replace(/[a-z]{1,2}$/, '') : value);
  return draft
    .spare()
    .filter((column) => fieldNamed(column.parent?.name ?? '') !== 'output')
    .filter((column) => requests.some((request) => isQuantity(column.in(request))));
}

function argumentQuestion(
  draft: Draft,
  field: 'ttl' | 'revision',
  candidates: readonly Column[],
  effect: string,
): Question | undefined {
  if (candidates.length === 0) return undefined;
  const paths = candidates.map(({ path }) => path);
  const marks = refusalMarks(draft, candidates);
  // A column that may also mark refused updates is not ignored yet.
  const literal =
    marks.length > 0 ? { options: { fields: { [field]: '' } }, isLiteral: true } : ignoring(candidates);
  const hint = `${quotedNames(paths)} ${effect}; --fields ${field}=NAME leaves the affected reads unchecked`;
  return {
    message: marks.length > 0 ? `${refusalHint(marks)}; alternatively, ${hint}` : hint,
    answers: [literal, { options: { fields: { [field]: paths.join('+') } }, isRelaxed: true }],
  };
}
