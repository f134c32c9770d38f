/** Finds the bounds and the limit of range reads: the columns that no other function fills. */
import { quotedNames } from '../field-names.ts';
import { BOUNDS_ADVICE, rangeEntries } from '../ranges.ts';
import { isOverwrite } from '../vocabulary.ts';
import { columnsOnlyOf } from './data-columns.ts';
import type { Draft } from './draft.ts';
import { type Column, isBlank } from './profile.ts';
import { type Answer, asFlags, ignoring, type Question, whichColumn } from './question.ts';

export function bindRange(draft: Draft): Question | undefined {
  const { mapping } = draft;
  const { columns } = mapping;
  const ranges = draft.calls.filter(({ kind }) => kind === 'range');
  if (
    ranges.length === 0 ||
    !draft.calls.some(({ kind }) => isOverwrite(kind) || kind === 'cas' || kind === 'append')
  )
    return undefined;
  const holdsEntries = (column: Column) =>
    ranges.some(({ response = {} }) => rangeEntries(column.in(response))?.length);
  if (
    ![...columns.output, ...columns.value].some((each) => !mapping.envelopes.has(each) && holdsEntries(each))
  )
    columns.output.unshift(...draft.spare().filter(holdsEntries).slice(0, 1));
  const keyType = typeof (
    draft.calls.map(({ request }) => mapping.get('key', request)).find((each) => !isBlank(each)) ?? ''
  );
  const isFilled = (column: Column) => ranges.some(({ request }) => !isBlank(column.in(request)));
  // A cas and a range may share columns such as `from` and `to`.
  const own = () =>
    [...columnsOnlyOf(draft, 'range'), ...[...columns.old, ...columns.new].filter(isFilled)].filter(
      (column) =>
        !mapping.paths('lower', 'upper', 'last').includes(column.path) &&
        draft.share(column, rangeEntries) < 1,
    );
  if (draft.lacks('limit') && mapping.has('key'))
    columns.limit = own().filter(({ name }) => name.toLowerCase() === 'limit');
  const isPair = (value: unknown) => Array.isArray(value) && value.length === 2;
  const holdsKeys = (column: Column) => draft.share(column, (each) => typeof each === keyType) === 1;
  const bounds = own()
    .flatMap((column) => (draft.share(column, isPair) === 1 ? column.halves() : [column]))
    .filter(holdsKeys);
  const hasLower =
    mapping.has('lower') || ranges.some(({ request }) => !isBlank(mapping.get('key', request)));
  const isBelow = (a: Column, b: Column) =>
    ranges.every(({ request }) => !b.in(request) || !((a.in(request) as string) > (b.in(request) as string)));
  if (draft.lacks('upper') && draft.lacks('last')) {
    if (!hasLower && bounds.length === 2) {
      if (!isBelow(bounds[0]!, bounds[1]!)) bounds.reverse();
      columns.lower = [bounds.shift()!];
    }
    const lower = columns.lower[0] ?? (hasLower ? columns.key[0] : undefined);
    if (lower !== undefined && bounds.length === 1 && isBelow(lower, bounds[0]!)) columns.upper = bounds;
    const inclusive = ranges.find(({ request, response = {} }) =>
      rangeEntries(mapping.get('output', response) ?? mapping.get('value', response))?.some(
        ([key]) => mapping.has('upper') && String(key) === String(mapping.get('upper', request)),
      ),
    );
    if (inclusive !== undefined)
      return {
        message: 'a range returns its upper bound, so that bound may be inclusive',
        line: draft.line(inclusive.response),
        answers: ['upper', 'last'].map((field) => {
          const fields = { [field]: mapping.path('upper') };
          if (mapping.has('lower')) fields.lower = mapping.path('lower');
          return { options: { fields }, isLiteral: field === 'upper' };
        }),
      };
  }
  const rest = own().filter((column) => draft.values(column).some(Boolean));
  const unexplained = rest.filter(
    (column) => draft.share(column, Number.isInteger) < 1 || !draft.lacks('limit'),
  );
  const isBounded =
    !draft.lacks('upper') ||
    !draft.lacks('last') ||
    ranges.some(({ request }) => !rangeEntries(mapping.get('value', request) || []));
  if (unexplained.length > 0) {
    const paths = unexplained.map(({ path }) => path);
    const advice = isBounded ? 'only ascending ranges of the latest state can be checked' : BOUNDS_ADVICE;
    const choice = `${advice}; pass ${asFlags({ ignoreFields: paths })} if the results do not depend on that`;
    throw draft.rejection(
      `only ranges have ${quotedNames(paths)}, which may decide what they return; ${choice}`,
      ranges[0]!.request,
    );
  }
  // A range without bounds reads every key, so even a column that other functions fill may hold one.
  const possible = isBounded || hasLower ? [] : draft.spare().filter(isFilled).filter(holdsKeys);
  const doubted = [...new Set([...rest, ...possible])];
  if (doubted.length === 0) return undefined;
  const answers: Answer[] = [
    ignoring(doubted),
    ...(rest.length > 0 ? whichColumn('limit', rest).answers : []),
  ];
  for (const column of possible) {
    const uppers = possible
      .filter((each) => each !== column && isBelow(column, each))
      .map(({ path }) => path);
    answers.push({ options: { fields: { upper: column.path } } });
    for (const upper of ['', ...uppers]) answers.push({ options: { fields: { lower: column.path, upper } } });
  }
  const effect =
    possible.length > 0
      ? `bound a range; ${BOUNDS_ADVICE}, or pass --ignore-fields`
      : 'limit the number of entries that a range returns';
  return { message: `${quotedNames(doubted.map(({ path }) => path))} may ${effect}`, answers };
}
