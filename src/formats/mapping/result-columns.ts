/** Finds, by their values alone, the remaining columns that may say what a call achieved. */
import { quotedNames } from '../field-names.ts';
import { flagOf, isHttpStatus, isNoResponse, meaningOfHttpStatus } from '../outcome-words.ts';
import { observes, resultIn, valueId } from './data-columns.ts';
import type { Draft, SampledCall } from './draft.ts';
import { type Column, isBlank } from './profile.ts';
import { type Answer, flagAnswers, ignoring, type Question, whichColumn } from './question.ts';

/** A pattern in this many calls is no accident. */
const CALLS_MIN = 12;

function responseCells(column: Column, calls: readonly SampledCall[]): unknown[] {
  return calls.map(({ response }) => response && column.in(response)).filter((each) => !isBlank(each));
}

/**
 * Among 200, 200, 0 and 503, the 0 is what an HTTP client records if no response came. Among 0, 0 and 503, it
 * is a program's own code for success.
 */
export function askAboutHttpStatuses(draft: Draft): Question | undefined {
  const { mapping } = draft;
  const isSuccess = (value: unknown) => meaningOfHttpStatus(value) === 'ok';
  const stated = mapping.outcomeColumns
    .filter(({ role }) => role && role !== 'error')
    .map(({ column }) => column);
  if (mapping.shape !== 'events') stated.push(...mapping.columns.type);
  for (const column of [...stated, ...mapping.columns.type])
    if (draft.values(column).some(isSuccess)) mapping.httpStatusPaths.add(column.path);
  if (stated.length > 0 || mapping.isGiven('outcome') || mapping.hasJepsenForm) return undefined;
  const candidates = draft.spare().filter((column) => {
    const cells = responseCells(column, draft.calls);
    const areStatuses = cells.every((each) => isHttpStatus(each) || isNoResponse(each));
    return areStatuses && cells.some(isSuccess) && !cells.every(isSuccess);
  });
  if (candidates.length === 0) return undefined;
  return {
    message: `${quotedNames(candidates.map(({ path }) => path))} may hold HTTP statuses`,
    answers: [...whichColumn('outcome', candidates).answers, ignoring(candidates)],
  };
}

/** A column that is mostly empty, and has text only in reads without a result, may say why they have none. */
export function askAboutErrorTexts(draft: Draft): Question | undefined {
  const { mapping, calls } = draft;
  if (!draft.lacks('error') || mapping.has('type') || mapping.outcomeColumns.some(({ role }) => role))
    return undefined;
  const candidates = draft.spare().filter((column) => {
    const filled = calls.filter(({ response }) => response && !isBlank(column.in(response)));
    const reads = filled.filter(observes);
    const hasText = responseCells(column, filled).every(
      (each) => typeof each === 'string' && /[a-z]{3}/i.test(each),
    );
    const haveNoResult =
      reads.length > 0 && reads.every(({ response }) => isBlank(resultIn(draft, response!)));
    return hasText && haveNoResult && filled.length <= calls.length / 2;
  });
  if (candidates.length === 0) return undefined;
  return {
    message: `${quotedNames(candidates.map(({ path }) => path))} may hold errors, because the reads that have it return nothing`,
    answers: [...whichColumn('error', candidates).answers, ignoring(candidates)],
  };
}

/**
 * In `{"op": "cas", "status": "ok", "changed": false}`, the status may say only that a response came. If no
 * other function has the flag, it may say whether the cas swapped, or whether it was refused.
 */
export function askAboutCasFlags(draft: Draft): Question | undefined {
  const { mapping, calls } = draft;
  const swaps = calls.filter(({ kind }) => kind === 'cas');
  const others = calls.filter(({ kind }) => kind !== 'cas');
  const isKnown = mapping.outcomeColumns.some(
    ({ role, isForCas }) => role === 'swapped' || (role && isForCas),
  );
  if (swaps.length === 0 || isKnown) return undefined;
  for (const column of draft.spare()) {
    const flags = responseCells(column, swaps).map(flagOf);
    if (flags.includes(undefined) || !flags.includes(false)) continue;
    // Go writes false for the functions that do not set a flag.
    const unset = responseCells(column, others).map(flagOf);
    const isNested = column.parent !== undefined;
    const isUnset = flags.includes(true) && unset.every((flag) => flag === false);
    if (unset.length > 0 && !(isUnset && (isNested || unset.length >= CALLS_MIN))) continue;
    const failures = flags.includes(true) ? [false, true] : [false];
    const shown = failures.filter((failure) => showsRefusals(draft, swaps, column, failure));
    const message = `${quotedNames([column.path])} is set only for a cas, and may say whether it swapped`;
    const answers: Answer[] = flagAnswers(mapping, column.path, shown.length === 1 ? shown : failures);
    return { message, answers: shown.length === 1 ? answers : [...answers, ignoring([column])] };
  }
  return undefined;
}

/** Whether reads return what a cas wrote, but hardly ever if its flag has this value. */
function showsRefusals(
  draft: Draft,
  swaps: readonly SampledCall[],
  column: Column,
  failure: boolean,
): boolean {
  const { mapping } = draft;
  const results = new Set(
    draft.calls.filter(observes).map(({ response }) => response && valueId(resultIn(draft, response))),
  );
  const areRead = (flag: boolean): boolean[] =>
    swaps
      .filter(({ response }) => response && flagOf(column.in(response)) === flag)
      .map(({ request }) => [mapping.get('new', request) ?? mapping.get('value', request)].flat().at(-1))
      .map((written) => results.has(valueId(written)));
  const [applied, refused] = [areRead(!failure), areRead(failure)];
  const readShare = (all: readonly boolean[]) => all.filter(Boolean).length / all.length;
  return (
    readShare(applied) * Math.min(applied.length, refused.length) >= CALLS_MIN &&
    readShare(refused) < readShare(applied) / 10
  );
}

/**
 * Redis and SQL return how many keys a delete removed, so a 0 for a key that was just read shows a loss, and
 * a 1 for a deleted key shows that it came back. If a put returns 0 too, the number is a status code.
 */
export function askAboutDeleteCounts(draft: Draft): Question | undefined {
  const { mapping, calls } = draft;
  const deletes = calls.filter(({ kind }) => kind === 'delete');
  if (!draft.lacks('removed') || deletes.length === 0) return undefined;
  const others = calls.filter(({ kind }) => kind !== 'delete');
  const updates = others.filter((call) => call.kind !== 'cas' && !observes(call));
  const flagsIn = (column: Column, some: readonly SampledCall[]) => responseCells(column, some).map(flagOf);
  const says = (column: Column, flag: boolean | undefined) => flagsIn(column, deletes).includes(flag);
  const hasFlags = (column: Column) => flagsIn(column, deletes).length > 0 && !says(column, undefined);
  // A `true` that every update returns only acknowledges it.
  const acknowledges = (column: Column) =>
    !says(column, false) && responseCells(column, updates).includes(true);
  const mayCount = (column: Column) =>
    hasFlags(column) && !flagsIn(column, updates).includes(false) && !acknowledges(column);
  const outputs = mapping.columns.output.filter(mayCount);
  // A `false` may also say that the delete failed, and a constant 1 that it succeeded.
  const count = outputs.find((column) => responseCells(column, deletes).includes(0));
  if (count !== undefined) return draft.bindOne('removed', [count]);
  // A column that other calls fill too may be a size, which is 0 for every delete, or a constant.
  const isOwn = (column: Column) =>
    flagsIn(column, others).length === 0 ||
    (says(column, true) &&
      responseCells(column, updates).every((each) => each === 1) &&
      calls.some(({ response }) => response && !flagOf(column.in(response))));
  const spare = draft.spare().filter((column) => mayCount(column) && isOwn(column));
  // The column of values may hold every result, unless it holds the key of a delete.
  const values = mapping.has('key') && !mapping.has('output') ? mapping.columns.value : [];
  const candidates = [...outputs, ...spare, ...values.filter((each) => hasFlags(each) && says(each, true))];
  if (candidates.length === 0) return undefined;
  const literal =
    spare.length === candidates.length
      ? ignoring(spare)
      : { options: { fields: { removed: '' } }, isLiteral: true };
  return {
    message: `${quotedNames(candidates.map(({ path }) => path))} may say whether a delete found its key`,
    answers: [...whichColumn('removed', candidates).answers, literal],
  };
}
