/** Finds the interval and the value in a table without a header, from the values and order of its columns. */
import { numericTime } from '../times.ts';
import { observes, stores } from './data-columns.ts';
import type { Draft } from './draft.ts';
import { type Column, isBlank } from './profile.ts';
import { asFlags, type Question } from './question.ts';

function spareInOrder(draft: Draft): Column[] {
  const spare = draft.spare();
  return draft.profile.columns.filter((column) => spare.includes(column));
}

/** An end directly follows its start, and is never earlier. */
export function bindAdjacentTimes(draft: Draft): Question | undefined {
  const { mapping, profile, records } = draft;
  if (profile.hasNames || records.some((record) => draft.isInvocation(record))) return undefined;
  const spare = spareInOrder(draft);
  if (draft.lacks('f') && mapping.argumentForm !== 'accesses') {
    const fields = { f: '', value: spare[0]?.path ?? 'NAME', output: spare[1]?.path ?? 'NAME' };
    throw draft.rejection(
      'the table has no header, and no column of known functions; pass --fields f=columnN, or ' +
        `${asFlags({ fields })} if a row with a value is a write and any other is a read`,
    );
  }
  const isOpen = (['start', 'end', 'time'] as const).every((field) => draft.lacks(field));
  if (!isOpen || mapping.options.sequential !== undefined) return undefined;
  const reads = draft.calls.filter(observes);
  // A value or a key may be below the time beside it, but reads share it with writes.
  const isShared = (column: Column) => {
    const written = new Set(draft.calls.filter(stores).map(({ request }) => column.in(request)));
    return reads.filter(({ request }) => written.has(column.in(request))).length > reads.length / 2;
  };
  const pairs = spare.flatMap((start) => {
    const end = profile.columns[profile.columns.indexOf(start) + 1]!;
    const isOrdered =
      spare.includes(end) &&
      records.every((each) => numericTime(start.in(each))! <= numericTime(end.in(each))!);
    return isOrdered && !isShared(start) ? [{ start: start.path, end: end.path }] : [];
  });
  if (pairs.length === 0) return undefined;
  return {
    message: 'several columns may hold the times of a call; name them with --fields start=NAME,end=NAME',
    answers: pairs.map((fields) => ({ options: { fields }, isLiteral: pairs.length === 1 })),
  };
}

/** Arguments follow their function, and a key precedes its value. */
export function bindPositionalValue(draft: Draft): Question | undefined {
  const { mapping, profile, calls } = draft;
  if (profile.hasNames || !draft.lacks('value') || !calls.some(stores)) return undefined;
  const filled = spareInOrder(draft).filter(
    (column) =>
      profile.columns.indexOf(column) > profile.columns.indexOf(mapping.columns.f[0]!) &&
      calls.filter(stores).every(({ request }) => !isBlank(column.in(request))) &&
      // The completion of a write repeats its arguments, if it has them, but not its time.
      calls
        .filter(stores)
        .every(
          ({ request, response = {} }) => (column.in(response) ?? column.in(request)) === column.in(request),
        ),
  );
  // A constant before the first column that varies is the only key.
  const first = filled.findIndex((column) => new Set(draft.records.map((each) => column.in(each))).size > 1);
  if (first < 0) return undefined;
  const candidates = filled.slice(first);
  if (candidates.length === 1 || !draft.lacks('key')) return draft.bindOne('value', candidates);
  const mayBeValue = (column: Column) =>
    !calls.some((call) => observes(call) && draft.isInvocation(call.request) && column.in(call.request));
  return {
    message: 'the table has no header; name its columns with --fields key=NAME,value=NAME',
    answers: candidates
      .map(({ path }, i) => ({
        options: { fields: i === 0 ? { value: path } : { key: candidates[i - 1]!.path, value: path } },
      }))
      .filter((_, i) => mayBeValue(candidates[i]!) || !candidates.some(mayBeValue)),
  };
}
