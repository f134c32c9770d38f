/**
 * Call/return records: one record per operation, with its start and end time, as Porcupine's `Operation`.
 * Porcupine leaves `Input` and `Output` to the user, so only their common shapes are understood.
 */
import type { CompletionType } from '../core/op.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { isRecord, type OpFields } from '../store/op-parser.ts';
import { type FieldNames, fieldNamed, missingField, type NamedFields } from './field-names.ts';
import { falseFlagOf, functionOf, isError, isRead, typeOf } from './vocabulary.ts';

/** An operation without its times and its client. */
export interface Call {
  readonly f: unknown;
  readonly key: unknown;
  readonly argument: unknown;
  readonly outcome: CompletionType;
  readonly result: unknown;
  readonly error?: unknown;
}

const EXPECTED = /^(old|expected|expect|from|prev)(_?val(ue)?)?$/i;
const REPLACEMENT = /^(new|to|next)(_?val(ue)?)?$/i;
const FOUND = /^(found|exists)$/i;
const INDETERMINATE = /^(unknown|timeout|timed_?out|failed|indeterminate)$/i;
const KEY_VALUE_SYNONYMS: ReadonlyMap<unknown, string> = new Map([
  ['set', 'put'],
  ['del', 'delete'],
]);

/** Throws `LineError`. */
export function callOf(fields: NamedFields, record: OpFields, names: FieldNames): Call {
  // With no function beside it, the input is a structure that holds the function and its arguments.
  const input = fields.f === undefined && isRecord(fields.value) ? fields.value : undefined;
  const parts = input === undefined ? fields : partsOf(input);
  const f = functionNamed(parts.f, record);
  const argument = isRead(f) || f === 'delete' ? null : argumentOf(f, parts.value, input ?? record);
  const call = { f, key: fields.key ?? parts.key, argument, result: argument };

  const { output } = fields;
  const isStructure = isRecord(output) && !names.isGiven('output');
  const returned = isStructure ? partsOf(output) : { value: output };
  const error = [fields.error, returned.error].find(isError);
  const outcome = fields.type === undefined ? undefined : typeOf(fields.type, error);
  if (outcome === 'invoke') throw new LineError('a call/return record cannot have the type invoke');
  const isUnknown = isStructure && valueNamed(output, INDETERMINATE) === true;
  if (outcome !== 'ok' && (outcome !== undefined || error !== undefined || isUnknown))
    return { ...call, outcome: outcome ?? 'info', error };

  const flag = falseFlagOf(output) ?? falseFlagOf(record);
  if (f === 'cas' && (output === false || /^swapped/i.test(flag ?? '') || falseFlagOf(output) !== undefined))
    return { ...call, outcome: 'fail' };
  if (flag !== undefined || (output === false && !isRead(f) && argument !== false && f !== 'contains')) {
    const what = flag === undefined ? 'its output' : `"${excerpt(flag)}"`;
    const rule = 'give each record a "type": ok, fail if it had no effect, or info if that is unknown';
    if (outcome === undefined) throw new LineError(`${what} is false, which is ambiguous; ${rule}`);
  }
  if (isStructure && valueNamed(output, FOUND) === false) return { ...call, outcome: 'ok', result: null };
  if (!isRead(f)) return { ...call, outcome: 'ok', result: resultOfUpdate(call, returned.value) };
  if (isStructure && returned.value === undefined && hasData(output)) {
    const example = `--fields output=Output.${excerpt(Object.keys(output)[0]!)}`;
    throw new LineError(`the output of ${f} has no "value"; name the field that was read, as in ${example}`);
  }
  // A flat record has one value column, for what is written and for what is read.
  return { ...call, outcome: 'ok', result: output === undefined ? parts.value : (returned.value ?? null) };
}

/** The fields of an `Input` or `Output` structure. */
function partsOf(structure: OpFields): NamedFields {
  const parts: NamedFields = {};
  for (const [name, value] of Object.entries(structure)) {
    const field = /^(type|kind)$/i.test(name) ? 'f' : fieldNamed(name);
    if (field !== undefined) parts[field === 'output' ? 'value' : field] ??= value;
  }
  return parts;
}

function functionNamed(name: unknown, record: OpFields): unknown {
  if (name === undefined) throw missingField('f', 'the name of a function', record);
  if (typeof name === 'string') return KEY_VALUE_SYNONYMS.get(name.toLowerCase()) ?? functionOf(name);
  const why = 'the numbers of operations differ between programs';
  throw new LineError(
    `the operation is ${excerpt(JSON.stringify(name))}; ${why}, so write a name such as "get" or "put"`,
  );
}

function argumentOf(f: unknown, value: unknown, holder: OpFields): unknown {
  const expected = f === 'cas' ? valueNamed(holder, EXPECTED) : undefined;
  return expected === undefined
    ? (value ?? null)
    : [expected, valueNamed(holder, REPLACEMENT) ?? value ?? null];
}

/** A write completes with its argument; what else it returns, such as the previous value, is not checked. */
function resultOfUpdate({ f, argument }: Pick<Call, 'f' | 'argument'>, returned: unknown): unknown {
  const isWrite = ['write', 'put', 'append', 'delete', 'cas'].includes(f as string);
  return isWrite ? argument : (returned ?? argument);
}

function valueNamed(record: OpFields, pattern: RegExp): unknown {
  return Object.entries(record).find(([name]) => pattern.test(name))?.[1];
}

/** Whether an output holds more than flags. Go omits an empty value. */
function hasData(output: OpFields): boolean {
  return Object.entries(output).some(
    ([name, value]) => typeof value !== 'boolean' && fieldNamed(name) !== 'error',
  );
}
