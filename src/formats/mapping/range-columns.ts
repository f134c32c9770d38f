/** Finds the bounds and the limit of range reads: the columns that no other function fills. */
import { quotedNames } from '../field-names.ts';
import { BOUNDS_ADVICE, rangeEntries } from '../ranges.ts';
import { columnsOnlyOf } from './data-columns.ts';
import type { Draft } from './draft.ts';
import { type Column, isBlank } from './profile.ts';
import { ignoring, type Question, whichColumn } from './question.ts';

export function bindRange(draft: Draft): Question | undefined {
  const { mapping } = draft;
  const { columns } = mapping;
  const ranges = draft.calls.filter(({ kind }) => kind === 'range');
  if (ranges.length === 0 || !draft.calls.some(({ kind }) => kind === 'put' || kind === 'write'))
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
  const own = () =>
    columnsOnlyOf(draft, 'range').filter((column) => typeof draft.values(column)[0] !== 'object');
  const bounds = own().filter((column) => draft.share(column, (each) => typeof each === keyType) === 1);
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
  if (rest.length === 0) return undefined;
  const names = quotedNames(rest.map(({ path }) => path));
  if (draft.lacks('limit') && rest.every((column) => draft.share(column, Number.isInteger) === 1))
    return {
      message: `${names} may limit the number of entries that a range returns`,
      answers: [ignoring(rest), ...whichColumn('limit', rest).answers],
    };
  if (mapping.isGiven('limit')) return undefined;
  const choice = `${BOUNDS_ADVICE}, or pass --ignore-fields`;
  throw draft.rejection(
    `only ranges have ${names}, which may decide what they return; ${choice}`,
    ranges[0]!.request,
  );
}
