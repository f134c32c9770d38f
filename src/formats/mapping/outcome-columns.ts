/** Finds the columns that say how an operation ended. A name counts only if the values fit it. */

import { isRecord } from '../../core/record.ts';
import { fieldNamed, quotedNames } from '../field-names.ts';
import {
  flagOf,
  isHttpStatus,
  isStrongWord,
  looksLikeError,
  meaningOfHttpStatus,
  meaningOfWord,
  type Role,
  roleOfName,
  saysInterrupted,
  wordOf,
} from '../outcome-words.ts';
import { isOpenEnd, numericTime } from '../times.ts';
import { isRead } from '../vocabulary.ts';
import type { Draft } from './draft.ts';
import type { Column } from './profile.ts';
import { ignoring, type Question } from './question.ts';

/** Opens an output that holds the result beside the outcome. The maps of a range or a document stay whole. */
export function openOutput(draft: Draft): undefined {
  const { mapping } = draft;
  if (mapping.isGiven('output')) return;
  const calls = draft.calls.filter(({ kind }) => kind !== 'range');
  const documents = calls.flatMap(({ kind, request }) =>
    kind === 'write' || kind === 'put' ? [mapping.get('value', request)] : [],
  );
  const written = new Set(documents.filter(isRecord).flatMap((each) => Object.keys(each)));
  for (const output of [...mapping.columns.output]) {
    const maps = calls.map(({ response }) => response && output.in(response)).filter(isRecord);
    const parts = nestedColumns(draft, output).filter(({ name }) => maps.some((each) => name in each));
    const holdsResponse =
      parts.every(({ name }) => fieldNamed(name) === 'value') || parts.some(({ name }) => roleOfName(name));
    const isStructured = mapping.shape === 'calls' || mapping.envelopes.size > 0;
    const isDocument = parts.length > 0 && parts.every(({ name }) => written.has(name));
    if (maps.length === 0 || isDocument || !(holdsResponse || isStructured)) continue;
    mapping.envelopes.add(output);
    const named = (field: string) => parts.filter(({ name }) => fieldNamed(name) === field);
    mapping.columns.output.unshift(...[...named('value'), ...named('output')].slice(0, 1));
  }
}

function nestedColumns({ mapping }: Draft, column: Column): Column[] {
  return [...column.children.values()]
    .filter(({ path }) => !mapping.options.ignoreFields?.includes(path))
    .sort((a, b) => (a.name < b.name ? 1 : -1));
}

export function bindOutcomes(draft: Draft): undefined {
  const { mapping } = draft;
  const isInOutput = ({ parent }: Column): boolean =>
    parent !== undefined &&
    (fieldNamed(parent.name) === 'output' || mapping.envelopes.has(parent) || isInOutput(parent));
  for (const column of draft.spare()) {
    const { parent } = column;
    const field = fieldNamed(column.path);
    const isArgument =
      mapping.shape !== 'events' && parent !== undefined && fieldNamed(parent.name) === 'value';
    if (isArgument || (field !== undefined && mapping.options.fields?.[field] === '')) continue;
    const role = columnRole(draft, column);
    const isSuspect = draft
      .values(column)
      .some((each) => typeof each === 'boolean' || (typeof each === 'string' && looksLikeError(each)));
    if (role === 'label' || (role === undefined && !isSuspect)) continue;
    // In `{"type": "value", "value": 5}`, the tag says that there is a result.
    for (const { name, parent: holder } of role === 'status' ? mapping.columns.output : [])
      if (
        holder === parent &&
        !mapping.words.has(wordOf(name)) &&
        draft.values(column).some((each) => wordOf(each) === wordOf(name))
      )
        mapping.words.set(wordOf(name), 'ok');
    const isFlag = role === 'success' || role === 'swapped' || role === 'committed';
    const successes = isFlag ? draft.calls.filter(({ response = {} }) => column.in(response) === true) : [];
    mapping.outcomeColumns.push({
      column,
      role,
      isOutput: isInOutput(column),
      isForCas: isFlag && isCasFlag(draft, column),
      expectedFor: new Set(successes.map(({ kind }) => kind).filter((kind) => !isRead(kind))),
    });
  }
}

/** A column may have the name of an outcome, and values that no outcome would have. */
export function askAboutOutcomes(draft: Draft): Question | undefined {
  const { mapping } = draft;
  for (const { column, role, isOutput } of mapping.outcomeColumns) {
    if (isOutput || mapping.columns.outcome.includes(column)) continue;
    const isForeign = role === 'code' && hasForeignCodes(draft, column);
    if (!isForeign && !(role === 'indefinite' && hasQuickTimeouts(draft, column))) continue;
    const evidence = isForeign
      ? 'it has numbers that are not HTTP statuses'
      : 'it marks calls that ended sooner than most others';
    const outcome = [...mapping.paths('outcome'), column.path].join('+');
    return {
      message: `${quotedNames([column.path])} may not be the outcome, because ${evidence}`,
      answers: [
        { options: { fields: { outcome } }, isLiteral: true },
        { options: ignoring([column]).options },
      ],
    };
  }
  return undefined;
}

/** Codes that say success with 0 or a blank are a program's own, so any other number is one of its errors. */
function hasForeignCodes({ mapping, calls }: Draft, column: Column): boolean {
  const codes = calls.flatMap(({ response }) => (response ? [column.in(response)] : []));
  const isForeign = (code: unknown) =>
    meaningOfHttpStatus(code) !== undefined && !isHttpStatus(code) && !mapping.words.has(wordOf(code));
  return codes.every(Boolean) && codes.some(isForeign);
}

/** A client gives up on a call only after it has waited for longer than calls usually take. */
function hasQuickTimeouts({ mapping, records }: Draft, column: Column): boolean {
  if (!saysInterrupted(column.name)) return false;
  const lengths = (isFlagged: boolean) =>
    records
      .filter((record) => (flagOf(column.in(record)) ?? false) === isFlagged)
      .flatMap((record) => {
        const [start = 0, end = 0] = [mapping.get('start', record), mapping.get('end', record)].map(
          numericTime,
        );
        return end > start && !isOpenEnd(end, start) ? [end - start] : [];
      })
      .sort((a, b) => a - b);
  const others = lengths(false);
  return mapping.has('start') && lengths(true).at(-1)! < others[(others.length - 1) >> 1]!;
}

function columnRole(draft: Draft, column: Column): Role | undefined {
  const { mapping } = draft;
  const named = roleOfName(column.name);
  if (named === 'label' || named === 'error' || named === 'status' || named === 'code') return named;
  const values = draft.values(column);
  const isGiven = mapping.columns.outcome.includes(column);
  if (values.every((each) => flagOf(each) !== undefined)) {
    const isOfCas = draft.calls.every(
      ({ kind, response }) => kind === 'cas' || !flagOf(column.in(response ?? {})),
    );
    if (named === undefined && isGiven && isOfCas && draft.calls.some(({ kind }) => kind === 'cas'))
      return 'swapped';
    if (named !== undefined || isGiven) return named ?? 'success';
    return fieldNamed(column.name) === 'output' ? 'swapped' : undefined;
  }
  // A flag with a third state, such as "unknown", is a status. A count is neither.
  if (isGiven || (named === 'success' && values.some((each) => typeof each === 'boolean'))) return 'status';
  if (named !== undefined && values.some((each) => typeof each === 'boolean')) return named;
  const words = values.filter((each) => typeof each === 'string').map(wordOf);
  if (named === 'success' && words.length > 0 && column.parent === undefined) return 'status';
  if (!words.some((word) => isStrongWord(word) || mapping.words.has(word))) return undefined;
  // Beside an explicit status, free text that happens to have an outcome word is a remark.
  const isStated = draft.records.some((each) => meaningOfWord(wordOf(mapping.get('type', each))) === 'ok');
  return !isStated || words.every((word) => meaningOfWord(word) ?? mapping.words.has(word))
    ? 'status'
    : undefined;
}

/** True if the flag is set only for a cas, and is false for reads and for other updates. */
function isCasFlag({ calls }: Draft, column: Column): boolean {
  const kindsWith = (flag: boolean) =>
    calls.filter(({ response }) => response && flagOf(column.in(response)) === flag).map(({ kind }) => kind);
  const [set, unset] = [kindsWith(true), kindsWith(false)];
  const isUpdate = (kind: unknown) => kind !== 'cas' && !isRead(kind);
  return set.length > 0 && set.every((kind) => kind === 'cas') && unset.some(isRead) && unset.some(isUpdate);
}
