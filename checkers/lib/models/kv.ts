/**
 * A map of strings, with the operations of Porcupine's key-value model plus compare-and-set and range reads.
 * A missing key reads as the empty string. Keys are checked independently unless a range read covers them
 * together. If the history gives each operation its own key, the inner key is omitted: `put "x"`, `get null`.
 */
import { listed } from '../wording.ts';
import {
  type Effect,
  type Footprint,
  formatValue,
  isRejection,
  kindOfEffect,
  type Model,
  type ModelOp,
  type OpKind,
  stepByEffect,
  type Wording,
} from './model.ts';
import { deletionEffect, deletionWording, TEST_AND_DELETE } from './test-and-delete.ts';

type Entries = Readonly<Record<string, string>>;

/** Stands in for an omitted inner key. */
const CELL = '';

interface Access {
  readonly f: 'get' | 'put' | 'append' | 'delete' | 'test-and-delete' | 'cas';
  readonly key: string;
  /** The string put or appended, or the result of a get (undefined if the get did not complete). */
  readonly text: string | undefined;
  /** The string that a cas compares with. */
  readonly expected?: string;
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
  if (f === 'get' || f === 'delete' || f === 'test-and-delete') {
    const key = keyOf(value);
    const text = f === 'get' && outcome === 'ok' ? textOf(output) : undefined;
    const isRead = f === 'get' && outcome === 'ok';
    return key === undefined || (isRead && text === undefined) ? undefined : { f, key, text };
  }
  if (f === 'cas') return parsedCas(op);
  if (f !== 'put' && f !== 'append') return undefined;
  const [key, text] = Array.isArray(value) ? [keyOf(value[0]), textOf(value[1])] : [CELL, textOf(value)];
  return key === undefined || text === undefined ? undefined : { f, key, text };
}

/** A cas that did not match must be recorded as a failure, so the result `false` is malformed. */
function parsedCas({ value, output }: ModelOp): Access | undefined {
  if (!Array.isArray(value) || value.length < 2 || value.length > 3 || output === false) return undefined;
  const key = value.length === 3 ? keyOf(value[0]) : CELL;
  const [expected, text] = value.slice(-2).map(textOf);
  if (key === undefined || expected === undefined || text === undefined) return undefined;
  return { f: 'cas', key, text, expected };
}

interface Range {
  readonly from: string;
  readonly to: string | undefined;
  readonly limit: number | undefined;
  /** Undefined if the read did not complete. */
  readonly entries: ReadonlyMap<string, string> | undefined;
  /** Where the observed keys end: at `to`, or just after the last key of a result that reached its limit. */
  readonly end: string | undefined;
  /** Why no state can give this result. */
  readonly defect: string | undefined;
}

type RangeParser = (op: ModelOp) => Range | undefined;

/** The model of each key in a range consults it, so parsing it each time would be quadratic in its width. */
function cachingParser(): RangeParser {
  const ranges = new WeakMap<ModelOp, Range | undefined>();
  return (op) => {
    if (op.f !== 'range') return undefined;
    if (!ranges.has(op)) ranges.set(op, rangeOf(op));
    return ranges.get(op);
  };
}

/** An omitted bound is open. The reader of a file makes sure that no ignored column holds that bound. */
function rangeOf({ f, value, output, outcome }: ModelOp): Range | undefined {
  const argument = Array.isArray(value) ? value : [value];
  if (f !== 'range' || argument.length > 3) return undefined;
  const from = argument[0] ?? '';
  const to = argument[1] ?? undefined;
  const limit = argument[2] ?? undefined;
  if (typeof from !== 'string' || (to !== undefined && typeof to !== 'string')) return undefined;
  if (limit !== undefined && !(Number.isInteger(limit) && limit > 0)) return undefined;
  if (outcome !== 'ok') return { from, to, limit, entries: undefined, end: to, defect: undefined };
  if (typeof output !== 'object' || output === null) return undefined;
  const entries = new Map<string, string>();
  let greatest = from;
  let defect: string | undefined;
  for (const pair of Array.isArray(output) ? output : Object.entries(output)) {
    if (!Array.isArray(pair) || pair.length !== 2) return undefined;
    const key = keyOf(pair[0]);
    const text = textOf(pair[1]);
    if (key === undefined || text === undefined) return undefined;
    if ((entries.get(key) ?? text) !== text) defect = `two values at ${formatValue(key)}`;
    if (!isWithin(key, from, to)) {
      if (text !== '') defect = `the key ${formatValue(key)} outside its bounds`;
      continue;
    }
    entries.set(key, text);
    if (key > greatest) greatest = key;
  }
  if (limit !== undefined && entries.size > limit) defect = `${entries.size} keys`;
  return { from, to, limit, entries, end: entries.size === limit ? `${greatest}\0` : to, defect };
}

function isWithin(key: string, from: string, to: string | undefined): boolean {
  return key >= from && (to === undefined || key < to);
}

/** The string that the range read saw at the key; undefined if the read says nothing about the key. */
function observedText({ from, end, entries }: Range, key: string): string | undefined {
  return entries !== undefined && isWithin(key, from, end) ? (entries.get(key) ?? '') : undefined;
}

function storedText(state: Entries, key: string): string {
  return Object.hasOwn(state, key) ? state[key]! : '';
}

function kindOf(op: ModelOp, range: Range | undefined): OpKind | undefined {
  if (range) return 'pure';
  const access = accessOf(op);
  if (!access) return undefined;
  return access.f === 'append' ? 'blind' : kindOfEffect(effectOf(access, op)!);
}

function touchedKeys(op: ModelOp, range: Range | undefined): Footprint {
  if (!range) return { names: [accessOf(op)?.key ?? CELL] };
  // Such a read is legal in every state or in none, so it depends on no key.
  if (range.entries === undefined || range.defect !== undefined) return { names: [] };
  return { from: range.from, to: range.end, found: [...range.entries.keys()] };
}

/** A range read is compared on `names`; by default, on every key. */
function stepOf(state: Entries, op: ModelOp, names?: readonly string[]): Entries | undefined {
  const range = rangeOf(op);
  if (range) {
    const keys = names ?? [...Object.keys(state), ...(range.entries?.keys() ?? [])];
    const agrees = (key: string) => [undefined, storedText(state, key)].includes(observedText(range, key));
    return range.defect === undefined && keys.every(agrees) ? state : undefined;
  }
  const access = accessOf(op);
  if (!access) return undefined;
  const text = stepOfCell(storedText(state, access.key), access, op);
  if (text === undefined) return undefined;
  const { [access.key]: _, ...others } = state;
  return text === '' ? others : { ...others, [access.key]: text };
}

function stepOfCell(state: string, access: Access, op: ModelOp): string | undefined {
  const effect = effectOf(access, op);
  return effect ? (stepByEffect(state, effect) as string | undefined) : state + access.text!;
}

function effectOf({ f, text, expected }: Access, op: ModelOp): Effect | undefined {
  if (f === 'append') return undefined;
  if (f === 'test-and-delete') return deletionEffect(op, '');
  if (f === 'get') return text === undefined ? {} : { needs: text };
  if (f !== 'cas') return { sets: text ?? '' };
  if (op.outcome === 'fail') return { denies: expected };
  return expected === text ? { needs: expected } : { needs: expected, sets: text };
}

/** The model restricted to one key, whose state is that key's string. */
function cellModel(name: string, parse: RangeParser): Model {
  const meaning = (op: ModelOp): Effect | undefined => {
    const range = parse(op);
    if (range) return range.defect === undefined ? { needs: observedText(range, name) } : undefined;
    const access = accessOf(op);
    return access && effectOf(access, op);
  };
  return {
    ...kv,
    init: '',
    kind: (op) => kindOf(op, parse(op)),
    step(state, op) {
      const effect = meaning(op);
      if (effect) return stepByEffect(state, effect);
      const access = accessOf(op);
      return access && stepOfCell(state as string, access, op);
    },
    effect: meaning,
    // The empty string is also the state of a missing key.
    describeState: (state) => (state === '' ? 'empty' : formatValue(state)),
    growthText: (state) => state as string,
    describe: (op) => describe(op, [name]),
  };
}

/** The model restricted to some keys. It ignores what a range read saw at the others. */
function restrictedModel(names: readonly string[], shared?: RangeParser): Model {
  if (names.length === 0) return kv;
  if (names.length === 1) return cellModel(names[0]!, shared ?? rangeOf);
  const parse = shared ?? cachingParser();
  return {
    ...kv,
    joinedByReads: true,
    kind: (op) => kindOf(op, parse(op)),
    footprint: (op) => touchedKeys(op, parse(op)),
    part: (some) => restrictedModel(some, parse),
    step: (state, op) => stepOf(state as Entries, op, names),
    describe: (op) => describe(op, names),
  };
}

/** Describes what the read saw at `names`. If it saw none of them, describes its bounds and whole result. */
function rangeWording(range: Range, names: readonly string[]): Wording {
  const { from, to, limit, entries, defect } = range;
  const seen = names.flatMap((key) => {
    const text = observedText(range, key);
    return text === undefined ? [] : `${text === '' ? 'nothing' : formatValue(text)} at ${formatValue(key)}`;
  });
  if (seen.length > 0 && defect === undefined)
    return { noun: `range read of ${listed(seen)}`, did: `read ${listed(seen)} in a range` };
  let noun = `range from ${formatValue(from)} to ${to === undefined ? 'the end' : formatValue(to)}`;
  if (limit !== undefined) noun += ` (limit ${limit})`;
  if (defect !== undefined) noun += ` with ${defect}`;
  else if (entries !== undefined) noun += ` as ${formatValue(Object.fromEntries(entries))}`;
  return { noun, did: `read the ${noun}` };
}

function describe(op: ModelOp, names: readonly string[] = []): Wording {
  const range = rangeOf(op);
  if (range) return rangeWording(range, names);
  const { f, key, text, expected }: Access = accessOf(op) ?? { f: 'get', key: CELL, text: undefined };
  const at = key === CELL ? '' : ` at ${formatValue(key)}`;
  if (f === 'cas') {
    const change = `${formatValue(expected)} to ${formatValue(text)}${at}`;
    if (op.outcome !== 'fail') return { noun: `cas from ${change}`, did: `changed ${change}` };
    return { noun: `failed cas from ${change}`, did: `did not find ${formatValue(expected)}${at}` };
  }
  if (f === 'delete') return deletionWording({ ...op, output: undefined }, at);
  if (f === 'test-and-delete') return deletionWording(op, at);
  const isMissing = f === 'get' && (op.output ?? null) === null;
  const what = text === undefined ? '' : ` ${formatValue(isMissing ? null : text)}`;
  const did = { get: 'got', put: 'put', append: 'appended' }[f];
  return { noun: `${f}${what === '' ? '' : ` of${what}`}${at}`, did: `${did}${what}${at}` };
}

export const kv: Model = {
  name: 'kv',
  summary: 'a map of strings with get, put, append, delete, cas and range reads; initially empty',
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
    TEST_AND_DELETE,
    {
      f: 'cas',
      takes: '[key, expected, next], where null means absent',
      gives: 'the same',
      doc: 'Replaces the value if it is `expected`, and otherwise fails with `precondition-failed`.',
    },
    {
      f: 'range',
      takes: '[from, to] or [from, to, limit], where a bound is a string or null for none',
      gives: 'a map from key to string, or a list of pairs',
      doc: 'Returns the entries from `from` up to, but not including, `to`; at most the first `limit`.',
    },
  ],
  init: {},
  kind: (op) => kindOf(op, rangeOf(op)),
  step: (state, op) => stepOf(state as Entries, op),
  footprint: (op) => touchedKeys(op, rangeOf(op)),
  part: (names) => restrictedModel(names),
  partsAreKeys: true,
  observesFailure: (op) => op.f === 'cas' && isRejection(op),
  describe: (op) => describe(op),
  describeState: formatValue,
};
