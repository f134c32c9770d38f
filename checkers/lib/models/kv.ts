/**
 * A map of strings, with the operations of Porcupine's key-value model plus range reads. A missing key reads
 * as the empty string. Keys are checked independently unless a range read covers them together. If the
 * history gives each operation its own key, the inner key is omitted: `put "x"`, `get null`.
 */
import { sameValue } from '../canonical.ts';
import { type Effect, formatValue, type Model, type ModelOp, type OpKind, stepByEffect } from './model.ts';

type Entries = Readonly<Record<string, string>>;

/** Stands in for an omitted inner key. */
const CELL = '';

interface Access {
  readonly f: 'get' | 'put' | 'append' | 'delete';
  readonly key: string;
  /** The string put or appended, or the result of a get (undefined if the get did not complete). */
  readonly text: string | undefined;
}

function keyOf(value: unknown): string | undefined {
  if (value === null || value === undefined) return CELL;
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}

function textOf(value: unknown): string | undefined {
  if (value === null || value === undefined) return '';
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}

/** Parses a single-key operation; undefined for any other operation or a malformed one. */
function accessOf(op: ModelOp): Access | undefined {
  const { f, value, output, outcome } = op;
  if (f === 'get' || f === 'delete') {
    const key = keyOf(value);
    const text = f === 'get' && outcome === 'ok' ? textOf(output) : undefined;
    const isRead = f === 'get' && outcome === 'ok';
    return key === undefined || (isRead && text === undefined) ? undefined : { f, key, text };
  }
  if (f !== 'put' && f !== 'append') return undefined;
  const [key, text] = Array.isArray(value) ? [keyOf(value[0]), textOf(value[1])] : [CELL, textOf(value)];
  return key === undefined || text === undefined ? undefined : { f, key, text };
}

interface Range {
  readonly from: string;
  readonly to: string | undefined;
  readonly entries: Entries | undefined;
}

function rangeOf(op: ModelOp): Range | undefined {
  if (op.f !== 'range') return undefined;
  const [from, to] = Array.isArray(op.value) ? op.value : [op.value, undefined];
  const ends = [from, to].every((end) => end === null || end === undefined || typeof end === 'string');
  const entries = op.outcome === 'ok' ? entriesOf(op.output) : undefined;
  if (!ends || (op.outcome === 'ok' && entries === undefined)) return undefined;
  return { from: (from as string) ?? '', to: (to as string) ?? undefined, entries };
}

function entriesOf(output: unknown): Entries | undefined {
  if (typeof output !== 'object' || output === null) return undefined;
  const pairs: unknown[] = Array.isArray(output) ? output : Object.entries(output);
  const entries: Record<string, string> = {};
  for (const pair of pairs) {
    const text = Array.isArray(pair) && pair.length === 2 ? textOf(pair[1]) : undefined;
    if (text === undefined) return undefined;
    if (text !== '') entries[String((pair as unknown[])[0])] = text;
  }
  return entries;
}

function within(state: Entries, { from, to }: Range): Entries {
  return Object.fromEntries(
    Object.entries(state).filter(([key]) => key >= from && (to === undefined || key < to)),
  );
}

function kindOf(op: ModelOp): OpKind | undefined {
  if (rangeOf(op)) return 'pure';
  const access = accessOf(op);
  if (!access) return undefined;
  return access.f === 'get' ? 'pure' : 'blind';
}

function stepOf(state: Entries, op: ModelOp): Entries | undefined {
  const range = rangeOf(op);
  if (range) {
    const { entries } = range;
    return entries === undefined || sameValue(within(state, range), entries) ? state : undefined;
  }
  const access = accessOf(op);
  if (!access) return undefined;
  const text = stepOfCell(state[access.key] ?? '', access);
  if (text === undefined) return undefined;
  const { [access.key]: _, ...others } = state;
  return text === '' ? others : { ...others, [access.key]: text };
}

function stepOfCell(state: string, { f, text }: Access): string | undefined {
  if (f === 'append') return state + text!;
  if (f === 'put') return text!;
  if (f === 'delete') return '';
  return text === undefined || text === state ? state : undefined;
}

function effectOf(access: Access): Effect | undefined {
  if (access.f === 'append') return undefined;
  if (access.f === 'get') return access.text === undefined ? {} : { needs: access.text };
  return { sets: access.f === 'put' ? access.text! : '' };
}

/** The model restricted to one key, whose state is that key's string. */
function cellModel(name: string): Model {
  const meaning = (op: ModelOp): Effect | undefined => {
    const range = rangeOf(op);
    if (range) return effectOfRange(name, range);
    const access = accessOf(op);
    return access && effectOf(access);
  };
  return {
    ...kv,
    init: '',
    step(state, op) {
      const effect = meaning(op);
      if (effect) return stepByEffect(state, effect);
      const access = accessOf(op);
      return access && stepOfCell(state as string, access);
    },
    effect: meaning,
    growthText: (state) => state as string,
    describeState: formatValue,
  };
}

/** Undefined if the read returned a key that no operation touched, which is never legal. */
function effectOfRange(name: string, range: Range): Effect | undefined {
  const { entries } = range;
  if (entries === undefined) return {};
  const covers = Object.hasOwn(within({ [name]: 'x' }, range), name);
  if (Object.keys(entries).some((key) => key !== name || !covers)) return undefined;
  return covers ? { needs: entries[name] ?? '' } : {};
}

function describe(op: ModelOp) {
  const range = rangeOf(op);
  if (range) {
    const span = `${formatValue(range.from)} to ${range.to === undefined ? 'the end' : formatValue(range.to)}`;
    const output = range.entries === undefined ? '' : ` as ${formatValue(range.entries)}`;
    return { noun: `range from ${span}${output}`, did: `read the range from ${span}${output}` };
  }
  const { f, key, text } = accessOf(op) ?? { f: 'get', key: CELL, text: undefined };
  const at = key === CELL ? '' : ` at ${formatValue(key)}`;
  if (f === 'delete') return { noun: `delete${at}`, did: `deleted what was there${at}` };
  const what = text === undefined ? '' : ` ${formatValue(text)}`;
  const did = { get: 'got', put: 'put', append: 'appended' }[f];
  return { noun: `${f}${what === '' ? '' : ` of${what}`}${at}`, did: `${did}${what}${at}` };
}

export const kv: Model = {
  name: 'kv',
  summary: 'a map of strings with get, put, append, delete and range reads; initially empty',
  operations: [
    {
      f: 'get',
      takes: 'key',
      gives: 'the string; empty or null if absent',
      doc: 'Returns the value of the key.',
    },
    { f: 'put', takes: '[key, string]', gives: 'the same', doc: 'Replaces the value of the key.' },
    {
      f: 'append',
      takes: '[key, string]',
      gives: 'the same',
      doc: 'Adds to the end of the value of the key.',
    },
    { f: 'delete', takes: 'key', gives: 'anything', doc: 'Removes the key.' },
    {
      f: 'range',
      takes: '[from, to], two strings; null is unbounded',
      gives: 'a map from key to string, or a list of pairs',
      doc: 'Returns all keys from `from` up to, but not including, `to`, with their values.',
    },
  ],
  init: {},
  kind: kindOf,
  step: (state, op) => stepOf(state as Entries, op),
  footprint(op) {
    const range = rangeOf(op);
    if (range) return range.to === undefined ? { from: range.from } : { from: range.from, to: range.to };
    return { names: [accessOf(op)?.key ?? CELL] };
  },
  part: (names) => (names.length === 1 ? cellModel(names[0]!) : kv),
  describe,
  describeState: formatValue,
};
