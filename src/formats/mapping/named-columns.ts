/** Binds the columns that the user names, the function's column, and those whose names and values agree. */

import { isRecord } from '../../core/record.ts';
import { accessesIn } from '../accesses.ts';
import { FIELDS, type Field, fieldMappingOf, fieldNamed, nameRank, quotedNames } from '../field-names.ts';
import { meaningOfWord, roleOfName, wordOf } from '../outcome-words.ts';
import { numericTime } from '../times.ts';
import { isRead, usualFunction } from '../vocabulary.ts';
import { type Draft, JEPSEN_EXTRAS } from './draft.ts';
import { variantName } from './mapping.ts';
import { type Column, isBlank } from './profile.ts';
import { asFlags, type Question, whichColumn } from './question.ts';

/** As in `--fields duration=latency:ms`. */
export const GIVEN_UNIT = /:(ns|us|ms|s)$/;
const TIME_FIELDS: readonly Field[] = ['time', 'start', 'end', 'duration'];
const NAMED_FIELDS: readonly Field[] = [
  ...TIME_FIELDS,
  'process',
  'key',
  'value',
  'output',
  'index',
  'error',
];

export function bindGiven(draft: Draft): undefined {
  const { mapping, profile } = draft;
  const given = fieldMappingOf(mapping.options.fields ?? {});
  for (const field of FIELDS) {
    let name = field === 'duration' ? given[field]?.replace(GIVEN_UNIT, '') : given[field];
    if (!name) continue;
    if (field === 'unacknowledged') [name, mapping.unacknowledgedCodes] = nameAndCodes(draft, name);
    const columns = (profile.topLevel.has(name) ? [name] : name.split('+')).map((path) =>
      profile.column(path),
    );
    const records = [...profile.sample.keys()];
    if (
      profile.isComplete &&
      records.length > 0 &&
      columns.some((column) => records.every((each) => column.in(each) === undefined))
    ) {
      const others = quotedNames(draft.spare().map(({ path }) => path));
      throw draft.rejection(
        `${asFlags({ fields: { [field]: name } })}: no operation has a field "${name}"; there are ${others}`,
      );
    }
    mapping.columns[field] = columns;
    if (field === 'key') mapping.isKeyComposite = columns.length > 1;
  }
  // The column of the results may hold the arguments too.
  const hasOwnColumn = draft.unbound().some(({ path }) => fieldNamed(path) === 'value');
  if (draft.lacks('value') && !hasOwnColumn)
    mapping.columns.value = mapping.columns.output.filter(({ path }) => fieldNamed(path) === 'value');
}

/** Splits `NAME:CODE+CODE`. Both a name and a code may have colons. */
function nameAndCodes(draft: Draft, text: string): [name: string, codes: string[]] {
  const known = draft.profile.columns.find(({ path }) => text.startsWith(`${path}:`));
  const colon = known?.path.length ?? text.indexOf(':');
  if (colon < 0)
    throw draft.rejection('--fields unacknowledged= needs a column and its values, as in code:3+14');
  return [text.slice(0, colon), text.slice(colon + 1).split('+')];
}

/** A transaction may list its reads and writes as records, under any name. */
export function bindAccesses(draft: Draft): undefined {
  const { mapping } = draft;
  const columns = (mapping.isGiven('value') ? mapping.columns.value : draft.unbound()).filter(
    (column) =>
      draft.values(column).some((each) => accessesIn(each)?.length) && draft.share(column, accessesIn) === 1,
  );
  const [column, ...others] = columns.filter(({ name }) => fieldNamed(name) !== 'output');
  const value = draft.profile.topLevel.get('value');
  if (column === undefined || others.length > 0) return;
  // Micro-operations in the value need no conversion, and have many more forms than reads and writes.
  if (fieldNamed(column.name) === 'value' && !draft.values(column).flat().some(isRecord)) return;
  // Jepsen tests may attach the statements that they ran to a transaction that has a value.
  if (value !== undefined && value !== column && !mapping.isGiven('value') && draft.values(value).length > 0)
    return;
  mapping.columns.value = [column];
  mapping.argumentForm = 'accesses';
  mapping.assumptions.push(`each list in ${quotedNames([column.path])} is read as one transaction`);
}

/** No option maps the fields inside a transaction's steps, so the message shows the layout instead. */
export function rejectUnknownAccesses(draft: Draft): undefined {
  if (!draft.lacks('f') || !draft.lacks('value')) return;
  const isUnknown = (step: unknown) =>
    isRecord(step) &&
    Object.values(step).some(usualFunction) &&
    accessesIn([step]) === undefined &&
    Object.keys(step).every((name) => fieldNamed(name) !== 'process' && fieldNamed(name) !== 'start');
  for (const column of draft.unbound()) {
    const step = draft.values(column).filter(Array.isArray).flat().find(isUnknown);
    if (step === undefined) continue;
    throw draft.rejection(
      `${quotedNames([column.path])} lists steps with the fields ${quotedNames(Object.keys(step))}; ` +
        'that layout is not supported, and --fields cannot map the fields of a step. Write each as ' +
        '{"type":"read","key":"x","value":1} or ["r","x",1], likewise for writes, ' +
        'with null for a read of the initial state',
    );
  }
}

export function bindFunction(draft: Draft): Question | undefined {
  if (!draft.lacks('f')) return undefined;
  const { mapping } = draft;
  const isFunction = (value: unknown) => usualFunction(mapping.kindOf(variantName(value)));
  const isOtherWord = (value: unknown) => mapping.eventType(value) ?? meaningOfWord(wordOf(value));
  // A completion need not repeat the function, so invocations alone may show its column.
  const invocations = draft.records.filter((record) =>
    Object.values(record).some((each) => mapping.eventType(each) === 'invoke'),
  );
  const namesInvocations = (column: Column) =>
    invocations.length > 0 && invocations.every((each) => isFunction(column.in(each)));
  // If each function occurs with `req` and with `resp`, those two words are kinds of event, and no functions.
  const tagsFunctions = (column: Column) =>
    new Set(draft.values(column)).size === 2 &&
    draft.unbound().some((other) => {
      const pairs = new Set(draft.records.map((each) => JSON.stringify([other.in(each), column.in(each)])));
      return draft.share(other, isFunction) === 1 && pairs.size === 2 * new Set(draft.values(other)).size;
    });
  const rank = (column: Column): number | undefined => {
    const field = /^kind$/i.test(column.name) ? 'type' : fieldNamed(column.name);
    const parent = column.parent && fieldNamed(column.parent.name);
    if (column.path === 'f') return 0;
    if (parent === 'output' || JEPSEN_EXTRAS.includes(column.path) || draft.values(column).length === 0)
      return undefined;
    const known = draft.share(column, isFunction);
    const isInRequest = column.parent === undefined || parent === 'f' || parent === 'value';
    if (known > 0 && isInRequest && (field === 'f' || field === 'type')) return column.parent ? 2 : 1;
    if (field === 'f' && known === 0 && tagsFunctions(column)) return undefined;
    if (field === 'f' && isInRequest && draft.share(column, (each) => typeof each === 'string') > 0) return 3;
    if ((known > 0.5 || namesInvocations(column)) && field !== 'key' && field !== 'process') return 4;
    if (!isInRequest || draft.share(column, isRecord) > 0) return undefined;
    if (field === 'f') return 5;
    const isFree = roleOfName(column.name) === undefined && draft.share(column, isOtherWord) === 0;
    return field === 'type' && isFree ? 6 : undefined;
  };
  return bindBest(draft, 'f', rank, { isExclusive: true });
}

/** Opens the maps that hold the parts of a request or of a response. Any other map is a value. */
export function openEnvelopes(draft: Draft): undefined {
  const { mapping } = draft;
  for (const f of mapping.columns.f) {
    if (f.parent !== undefined && !mapping.columns.value.includes(f.parent)) mapping.envelopes.add(f.parent);
    for (const variant of f.children.values()) {
      if (draft.values(variant).length === 0) continue;
      mapping.envelopes.add(variant);
      if (variant.children.size === 0 && !mapping.isGiven('value')) mapping.columns.value.push(variant);
    }
  }
  const topLevel = draft.unbound().filter(({ parent }) => parent === undefined);
  const hasData = topLevel.some(({ name }) => fieldNamed(name) === 'value' || fieldNamed(name) === 'key');
  for (const column of topLevel) {
    const parts = [...column.children.keys()].map(fieldNamed);
    const field = fieldNamed(column.name);
    const isInput = field === 'value' ? !/^v/i.test(column.name) : field === undefined && !hasData;
    const holdsRequest = parts.includes('key') || (field === 'value' && parts.includes('value'));
    if (isInput && holdsRequest) mapping.envelopes.add(column);
  }
}

export function bindByName(draft: Draft): Question | undefined {
  const { mapping } = draft;
  for (const field of NAMED_FIELDS) {
    if (mapping.isGiven(field) || (field === 'value' && mapping.argumentForm === 'accesses')) continue;
    const question = bindBest(draft, field, (column) => {
      const { name, path, parent } = column;
      if (fieldNamed(name) !== field) return undefined;
      if (parent !== undefined && (!mapping.envelopes.has(parent) || field === 'index')) return undefined;
      if (field === 'output' && mayBeEnd(draft, column)) return undefined;
      const mustBeTime = TIME_FIELDS.includes(field) && path !== 'time' && draft.values(column).length > 0;
      if (mustBeTime && draft.share(column, (each) => numericTime(each) !== undefined) === 0)
        return undefined;
      return nameRank(name) + (mapping.envelopes.has(column) ? 20 : parent ? 10 : 0);
    });
    if (question !== undefined) return question;
  }
  return undefined;
}

/** Beside a start without an end, a column such as `ret` is no result if it is always the later time. */
function mayBeEnd(draft: Draft, column: Column): boolean {
  const { mapping } = draft;
  if (!mapping.has('start') || !draft.lacks('end') || mapping.has('duration')) return false;
  const ended = draft.records.filter((each) => !isBlank(column.in(each)) && column.in(each) !== -1);
  return (
    ended.some((each) => !isRead(mapping.kindOf(mapping.functionIn(each)))) &&
    ended.every((each) => numericTime(column.in(each))! >= numericTime(mapping.get('start', each))!)
  );
}

/**
 * Binds the column with the lowest rank, and the others that never contradict it, such as a name that only
 * completions use. An exclusive field takes only columns of the lowest rank.
 */
function bindBest(
  draft: Draft,
  field: Field,
  rankOf: (column: Column) => number | undefined,
  { isExclusive = false } = {},
): Question | undefined {
  const ranks = new Map(draft.unbound().map((column) => [column, rankOf(column)]));
  const ranked = [...ranks.keys()].filter((each) => ranks.get(each) !== undefined);
  ranked.sort((a, b) => ranks.get(a)! - ranks.get(b)!);
  const { columns, envelopes } = draft.mapping;
  const contradicts = (a: Column, b: Column) =>
    draft.records.some((record) => {
      const [first, second] = [a.in(record), b.in(record)];
      return !isBlank(first) && !isBlank(second) && JSON.stringify(first) !== JSON.stringify(second);
    });
  for (const column of ranked) {
    if (isExclusive && ranks.get(column) !== ranks.get(ranked[0]!)) break;
    const rival = envelopes.has(column)
      ? undefined
      : columns[field].find((each) => contradicts(each, column));
    if (rival === undefined) columns[field].push(column);
    else if (ranks.get(rival) === ranks.get(column))
      return whichColumn(
        field,
        ranked.filter((each) => ranks.get(each) === ranks.get(column)),
      );
  }
  return undefined;
}
