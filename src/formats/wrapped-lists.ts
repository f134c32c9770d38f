/**
 * Joins the lists of operations in one object, such as a set-up, a workload and final reads. Dropping one
 * would hide an anomaly, or the write that explains a read.
 */
import { quoted } from '../core/escaping/shell-word.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { isRecord, type OpFields } from '../store/op-parser.ts';
import { type Field, fieldNamed, quotedNames } from './field-names.ts';
import { type Column, Profile } from './mapping/profile.ts';
import { numericTime } from './times.ts';
import { isNemesis, usualFunction } from './vocabulary.ts';

const NESTING_MAX = 3;

/** The fields of the wrapper that have operations which its main list lacks. */
export function furtherLists(wrapper: OpFields, main: string): string[] {
  const operations = wrapper[main] as OpFields[];
  const columns = Object.keys(operations[0] ?? {});
  let known: Set<string> | undefined;
  const isNew = (record: unknown): boolean => {
    if (!isRecord(record) || !resemblesOperation(record, columns)) return false;
    // A witness or a linearization only repeats operations.
    known ??= new Set(operations.map((each) => JSON.stringify(each)));
    return !known.has(JSON.stringify(record));
  };
  const hasNew = (value: unknown, depth: number): boolean =>
    typeof value === 'object' &&
    value !== null &&
    depth < NESTING_MAX &&
    ((Array.isArray(value) && value.some(isNew)) ||
      Object.values(value).some((each) => hasNew(each, depth + 1)));
  return Object.keys(wrapper).filter((name) => name !== main && hasNew(wrapper[name], 0));
}

function resemblesOperation(record: OpFields, columns: readonly string[]): boolean {
  const cells = Object.values(record);
  if (cells.some(isNemesis)) return false;
  if (columns.length > 0 && columns.every((name) => name in record)) return true;
  const has = (...fields: Field[]) => Object.keys(record).some((name) => fields.includes(fieldNamed(name)!));
  const signs = [cells.some(usualFunction), has('key', 'value', 'output'), has('process', 'start')];
  return signs.filter(Boolean).length >= 2;
}

/**
 * The lists in the order in which they ran. Only times show that, because a recorder may sort the fields of
 * an object. Lists whose times overlap may be separate runs. Throws `LineError`.
 */
export function listsInOrder(wrapper: OpFields, main: string, further: readonly string[]): string[] {
  const profile = new Profile();
  profile.add((wrapper[main] as OpFields[])[0] ?? {}, () => 1);
  for (const clock of profile.columns.filter(({ name }) => ['start', 'time'].includes(fieldNamed(name)!))) {
    const lists = [main, ...further].map((name) => ({ name, span: timeSpan(wrapper[name], clock) }));
    lists.sort((a, b) => a.span[0] - b.span[0]);
    if (lists.slice(1).every(({ span }, i) => lists[i]!.span[1] < span[0]))
      return lists.map(({ name }) => name);
  }
  throw new LineError(
    `there are also operations in ${quotedNames(further)}, and no times put them before or after ` +
      `"${excerpt(main)}"; move them into that list, or leave them out with ` +
      `--ignore-fields ${quoted(further.map((name) => excerpt(name)).join())}`,
  );
}

/** Both times are NaN unless the value is a list in which every record has a time. */
function timeSpan(list: unknown, clock: Column): [first: number, last: number] {
  if (!Array.isArray(list)) return [Number.NaN, Number.NaN];
  const times = list.map((record) => numericTime(clock.in(record)) ?? Number.NaN);
  return [times.reduce((a, b) => Math.min(a, b)), times.reduce((a, b) => Math.max(a, b))];
}
