/** Derives what the results of each function mean, from all the results that it has. */

import { excerpt } from '../../store/line-error.ts';
import type { OpFields } from '../../store/op-parser.ts';
import { looksLikeOutcome } from '../outcome-words.ts';
import { isOverwrite, isRead } from '../vocabulary.ts';
import { possiblePlaceholder } from './data-columns.ts';
import type { Draft } from './draft.ts';
import { isBlank } from './profile.ts';
import { asFlags, ignoring, type Question, whichColumn } from './question.ts';

/** For `--outcomes`: as a `value`, what an add returns is the counter's new total. */
export const ADD_RESULT = 'addresult';
/** For `--outcomes`: as a `value`, what a write returns is the value that it replaced. */
export const WRITE_RESULT = 'writeresult';

/** For `--outcomes`: the only result that no operation wrote. */
const UNWRITTEN = 'unwritten';

export function isCounterStep(kind: unknown): boolean {
  return kind === 'increment' || kind === 'decrement';
}

/** A file with nothing but a counter's steps can be checked only by their totals, so it needs that column. */
export function requireTotals(draft: Draft): undefined {
  const { calls, mapping } = draft;
  if (mapping.shape === 'events' || !draft.lacks('output') || !calls.every(({ kind }) => isCounterStep(kind)))
    return;
  const times = draft.timePairs.flat();
  const isInteger = (value: unknown): boolean => /^-?\d+$/.test(String(value));
  if (!draft.spare().some((column) => !times.includes(column) && draft.share(column, isInteger) === 1))
    return;
  // Any column of distinct numbers would pass as the totals, so the message must not suggest one to try.
  throw draft.rejection(
    'no operation has a result; if a column holds the new total, name it with --fields output=COLUMN',
  );
}

/** Steps without an amount count as 1, unless another column leads from one total to the next more often. */
export function askAboutAmounts(draft: Draft): Question | undefined {
  const { mapping } = draft;
  const steps = draft.calls.filter(({ kind }) => isCounterStep(kind));
  if (!draft.lacks('value') || steps.length === 0) return undefined;
  const totals = steps.map(({ response }) => Number(response && mapping.get('output', response)));
  const reached = new Set([0, ...totals.filter(Number.isFinite)]);
  const linkCount = (amountIn: (request: OpFields) => unknown): number => {
    const previous = steps.map(
      ({ kind, request }, i) => totals[i]! - Number(amountIn(request)) * (kind === 'increment' ? 1 : -1),
    );
    return new Set(previous.filter((total, i) => total !== totals[i] && reached.has(total))).size;
  };
  const linksMin = Math.max(
    linkCount(() => 1),
    steps.length / 2,
  );
  const columns = draft.spare().filter((column) => linkCount((each) => column.in(each)) > linksMin);
  if (columns.length === 0) return undefined;
  return {
    message: `"${excerpt(columns[0]!.path)}" may hold the amount of each increment`,
    answers: [...whichColumn('value', columns).answers, ignoring(columns)],
  };
}

/** In a file with one column of data, the number of an increment is either its amount or the new total. */
function amountsOrTotals(draft: Draft): Question | undefined {
  const { calls, mapping } = draft;
  if (mapping.shape === 'events' || !mapping.isOfCounters) return undefined;
  if (!draft.lacks('output') || mapping.isGiven('value')) return undefined;
  const numbers = (isOfKind: (kind: unknown) => boolean): number[] =>
    calls
      .filter(({ kind }) => isOfKind(kind))
      .map(({ request }) => mapping.get('value', request))
      .filter((value) => typeof value === 'number');
  const steps = new Set(numbers(isCounterStep));
  const reads = numbers(isRead).filter((value) => value !== 0);
  // Sums of amounts soon leave the amounts behind, whereas reads return the totals of the steps.
  const fitsTotals =
    reads.length === 0 || reads.filter((value) => steps.has(value)).length > reads.length / 2;
  if (steps.size < 2 || !fitsTotals) return undefined;
  const path = mapping.path('value');
  const [amounts, totals] = [{ fields: { value: path } }, { fields: { output: path } }];
  return {
    message:
      `"${excerpt(path)}" may hold the amount of an increment, or the new total; ` +
      `pass ${asFlags(amounts)} for amounts, or ${asFlags(totals)} for totals`,
    answers: [
      // Without reads, amounts leave nothing to check, which does not prove that the numbers are totals.
      { options: amounts, isLiteral: true, isRelaxed: !calls.some(({ kind }) => isRead(kind)) },
      { options: totals },
    ],
  };
}

export function inferResults(draft: Draft): Question | undefined {
  const { mapping } = draft;
  const { words } = mapping;
  const updates = draft.calls.filter(({ kind }) => !isRead(kind));
  mapping.isOfCounters = updates.length > 0 && updates.every(({ kind }) => isCounterStep(kind));
  // One number cannot be both the amount of an increment and its total.
  if (mapping.isOfCounters && mapping.shape !== 'events' && !mapping.isGiven('value'))
    mapping.columns.value = mapping.columns.value.filter((each) => !mapping.columns.output.includes(each));
  const calls = draft.calls.map(({ f, kind, request, response }) => {
    const value = mapping.get('value', request) ?? mapping.get('new', request);
    const argument = mapping.argumentForm !== 'value' && Array.isArray(value) ? value.at(-1) : value;
    return { f, kind, response, argument, output: response && mapping.get('output', response) };
  });
  const written = new Set(calls.filter(({ kind }) => !isRead(kind)).flatMap(({ argument }) => argument));
  const reads = calls.filter(({ kind }) => isRead(kind));
  const isData = (output: unknown) =>
    !isBlank(output) &&
    (written.has(output) || (typeof output !== 'boolean' && !looksLikeOutcome(output, words)));
  const numeric = calls.filter(({ output }) => typeof output === 'number');
  const steps = numeric.filter(({ kind, argument }) => isCounterStep(kind) && typeof argument === 'number');
  // Increments return the new total by convention, as in Redis.
  const returnsTotals = (words.get(ADD_RESULT) ?? 'value') === 'value';
  const withTotals = new Set(returnsTotals ? steps.map(({ f }) => f) : []);
  // A step without an amount keeps its function, and the checkers take its result as the total too.
  if (returnsTotals && numeric.some(({ kind }) => isCounterStep(kind)))
    mapping.assumptions.push(
      'increments and decrements are taken to return the new total; ' +
        `--outcomes ${ADD_RESULT}=ok ignores their results`,
    );
  if (words.get(ADD_RESULT) === 'value') withTotals.add('add');
  const placeholder = possiblePlaceholder(draft);
  mapping.results = {
    noValue: words.get(UNWRITTEN) === 'absent' ? placeholder : undefined,
    writtenWords: new Set([...written].filter((each) => looksLikeOutcome(each, words))),
    readsHaveOutput: reads.some(({ output }) => isData(output)),
    readsReturnText: reads.some(({ output }) => typeof output === 'string' && isData(output)),
    casReturnsValues: numeric.some(({ kind, output }) => kind === 'cas' && output !== 0 && output !== 1),
    withResults: new Set(calls.filter(({ output }) => (output ?? null) !== null).map(({ kind }) => kind)),
    withTotals,
  };
  if (placeholder !== undefined && !words.has(UNWRITTEN))
    return {
      message: `${excerpt(JSON.stringify(placeholder))} is returned but never written, so it may stand for no value`,
      answers: [
        { options: { outcomes: { [UNWRITTEN]: 'value' } }, isLiteral: true },
        { options: { outcomes: { [UNWRITTEN]: 'absent' } } },
      ],
    };
  const ask = (word: string, call: (typeof calls)[number] | undefined): Question | undefined =>
    call === undefined || words.has(word)
      ? undefined
      : {
          message:
            `"${excerpt(mapping.path('output'))}" is ${excerpt(JSON.stringify(call.output))}, which is ambiguous; ` +
            `pass --outcomes ${word}=value or ${word}=ok`,
          line: draft.line(call.response),
          answers: [
            { options: { outcomes: { [word]: 'value' } } },
            { options: { outcomes: { [word]: 'ok' } }, isLiteral: true, isRelaxed: true },
          ],
        };
  const isOfSets = reads.some(({ output, response = {} }) =>
    Array.isArray(output ?? mapping.get('value', response)),
  );
  const total =
    numeric.find(({ f, argument }) => f === 'add' && typeof argument === 'number' && !isOfSets) ??
    // An increment that returns 0 may return the previous total, or a status code.
    steps.find(({ kind, argument, output }) => kind === 'increment' && argument > 0 && output === 0);
  const writes = calls.filter(
    ({ kind, response, argument }) =>
      isOverwrite(kind) &&
      (mapping.shape !== 'events' || !Array.isArray(argument)) &&
      draft.profile.head.has(response!),
  );
  const returning = writes.filter(({ output }) => isData(output));
  const replaced = returning.filter(({ output, argument }) => written.has(output) && output !== argument);
  // The first write of a key replaces nothing, whereas every write has a revision or a status code.
  const returnsPrevious =
    replaced.length > returning.length / 2 && !writes[0]!.output && replaced.some(({ output }) => output);
  return (
    amountsOrTotals(draft) ??
    ask(ADD_RESULT, total) ??
    ask(WRITE_RESULT, returnsPrevious ? replaced[0] : undefined)
  );
}
