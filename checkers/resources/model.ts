/**
 * The sequential specification of one id, for the linearizability engine.
 *
 * A row is a string, because the engine interns strings without serializing them. Its first character is the
 * phase of the id, and each further one is the value of a field. Under `last-writer-wins` an update is two
 * calls, `load` and `store`. The state is the current row, followed by the tagged copy of each update that is
 * between the two.
 */
import type { Model, ModelOp } from '../lib/models/model.ts';
import { type Access, isObservation } from './operations.ts';

const UNUSED = 'u';
const FIRST_OWNER = 'f';
const LATER_OWNER = 'l';
const DELETED = 'd';
/** In an operation, a field that it omits. In a row, a field that may have any value, as after an upsert. */
const ANY = '\0';
/** All values that nothing observed are alike, which lets the engine merge their states and writes. */
const UNOBSERVED = '\x01';
/** The number of accesses whose values and tags are sure to fit a character. */
export const ACCESSES_MAX = 65_000;

/** Encodes the fields of the accesses of one record. */
export class RowCodes {
  readonly #codes = new Map<string, Map<unknown, string>>();

  constructor(accesses: readonly Access[]) {
    for (const access of accesses) {
      const seen = isObservation(access) ? access.fields : access.ifMatch?.fields;
      for (const field in seen) {
        const codes = this.#codes.get(field) ?? new Map<unknown, string>();
        this.#codes.set(field, codes);
        if (!codes.has(seen[field])) codes.set(seen[field], String.fromCharCode(2 + codes.size));
      }
    }
  }

  get width(): number {
    return 1 + this.#codes.size;
  }

  encode(fields: Access['fields'] | undefined): string | null {
    if (!fields) return null;
    let values = '';
    for (const [field, codes] of this.#codes)
      values += Object.hasOwn(fields, field) ? (codes.get(fields[field]) ?? UNOBSERVED) : ANY;
    return values;
  }
}

/** `value` has the encoded fields. `output` has an update's condition, or the tag of a load or a store. */
export function recordModel(width: number, hasUpsert: boolean): Model {
  const blank = ANY.repeat(width - 1);

  function nextRow(row: string, f: string, values: string | null, condition: unknown): string | undefined {
    if (f === 'observe') return (values === null ? !exists(row) : matches(row, values)) ? row : undefined;
    if (f === 'delete') return exists(row) ? DELETED + blank : row;
    if (f === 'store-any') return LATER_OWNER + values;
    if (!exists(row)) {
      const phase = row[0] === UNUSED ? FIRST_OWNER : LATER_OWNER;
      return f === 'create' || (hasUpsert && row[0] === DELETED) ? phase + values : row;
    }
    if (f === 'create') return undefined;
    // The versions of a later owner start again, so they can equal a version of an earlier one.
    if (typeof condition === 'string' && row[0] === FIRST_OWNER && !matches(row, condition)) return undefined;
    return updated(row, values!);
  }

  function step(state: string, { f, value, output }: ModelOp): string | undefined {
    const row = state.slice(0, width);
    if (f !== 'load' && f !== 'store')
      return nextRow(row, f, value as string | null, output)?.concat(state.slice(width));
    const tag = output as string;
    let at = width;
    while (at < state.length && state[at]! < tag) at += 1 + width;
    if (f === 'load')
      return state.slice(0, at) + tag + nextRow(row, 'update', value as string, null) + state.slice(at);
    if (state[at] !== tag) return undefined;
    const copy = state.slice(at + 1, at + 1 + width);
    return (exists(copy) ? copy : row) + state.slice(width, at) + state.slice(at + 1 + width);
  }

  return {
    name: 'record',
    summary: 'a record that is created, updated and deleted',
    init: UNUSED + blank,
    kind: ({ f }) => (f === 'observe' ? 'pure' : 'strict'),
    step,
    describe: ({ f }) => ({ noun: f, did: f }),
    describeState: (state) => JSON.stringify(state),
  };
}

function exists(row: string): boolean {
  return row[0] === FIRST_OWNER || row[0] === LATER_OWNER;
}

function matches(row: string, values: string): boolean {
  for (let i = 0; i < values.length; i++)
    if (values[i] !== ANY && row[i + 1] !== ANY && values[i] !== row[i + 1]) return false;
  return exists(row);
}

function updated(row: string, values: string): string {
  let next = row[0]!;
  for (let i = 0; i < values.length; i++) next += values[i] === ANY ? row[i + 1] : values[i];
  return next;
}
