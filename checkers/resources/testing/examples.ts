/** Scripted histories of one resource, with an example of each form of anomaly. */
import type { ReadFields, WeakerPromise } from '../../../src/index.ts';
import type { OpSpec } from '../../testing/history.ts';
import type { AnomalyType } from '../anomalies.ts';

type Draft = Omit<OpSpec, 'process' | 'fromMs' | 'toMs'>;
/** The operations of a nested list are concurrent. */
export type Script = readonly (Draft | readonly Draft[])[];

const resource = '/notes/';

function draft(f: string, request: object, response: object, key = 1): Draft {
  const value = { resource, ...request };
  return { f, key, value, output: { ...value, id: '7', ...response } };
}

export const note = (title: number | string, text = title): ReadFields => ({ title, text });
export const create = (key = 1, id = '7'): Draft => draft('create', { fields: note(key) }, { id }, key);
export const claim = (key: number, id: string): Draft =>
  draft('create', { fields: note(9, key), contested: 'title' }, { id }, key);
export const read = (fields: ReadFields | null): Draft => draft('read', {}, { fields });
export const update = (fields: ReadFields): Draft => draft('update', { fields }, {});
export const updateIf = (seen: ReadFields, fields: ReadFields): Draft =>
  draft('update', { fields, isConditional: true }, { ifMatch: { version: '"v1"', fields: seen } });
export const remove = (): Draft => draft('delete', {}, {});
export const final = (op: Draft): Draft => ({ ...op, value: { resource, isFinal: true } });
export const timedOut = (op: Draft): Draft => ({
  ...op,
  output: op.value,
  outcome: 'info',
  error: 'timeout',
});
export const ambiguous = (op: Draft, error: string): Draft => ({ ...op, outcome: 'info', error });
export const failed = (op: Draft, error: string): Draft => ({
  ...op,
  output: op.value,
  outcome: 'fail',
  error,
});

export function list(entries: readonly (readonly [string, ReadFields])[], isComplete = true): Draft {
  const records = entries.map(([id, fields]) => ({ id, fields }));
  return { f: 'list', value: { resource }, output: { resource, records, isComplete } };
}

export function scripted(script: Script): OpSpec[] {
  return script
    .flatMap((step, i) =>
      [step].flat().map((op, j) => ({ ...op, fromMs: 10 * i + j / 4, toMs: 10 * i + 5 + j / 4 })),
    )
    .map((op, process) => ({ ...op, process }));
}

const OLD = ['7', note(1)] as const;
const TITLE = update({ title: 2 });
const TEXT = update({ text: 3 });

/** Each has one anomaly, and names the promise that accepts it, if one does. */
export const EXAMPLES: readonly (readonly [string, AnomalyType, Script, WeakerPromise?])[] = [
  ['a read finds nothing', 'lost-create', [create(), read(null)]],
  ['an update finds nothing', 'lost-create', [create(), failed(TITLE, 'key-does-not-exist')]],
  ['a listed record vanishes', 'lost-create', [timedOut(create()), list([OLD]), final(list([]))]],
  [
    'only a failed delete came between',
    'lost-create',
    [create(), failed(remove(), 'unavailable'), read(null)],
  ],
  ['a retry gets another id', 'duplicate-create', [create(), create(1, '8')]],
  ['a list has two copies', 'duplicate-create', [timedOut(create()), list([OLD, ['8', note(1)]])]],
  ['concurrent updates', 'lost-update', [create(), [TITLE, TEXT], read(note(1, 3))], 'last-writer-wins'],
  ['consecutive updates', 'lost-update', [create(), TITLE, TEXT, final(read(note(1, 3)))]],
  ['a read lags', 'stale-read', [create(), TITLE, read(note(1)), final(read(note(2, 1)))], 'stale-reads'],
  [
    'only the final list is right',
    'stale-read',
    [create(), TITLE, final(list([['7', note(2, 1)]])), final(read(note(1)))],
  ],
  ['a record appears late', 'stale-read', [create(), read(null), final(read(note(1)))], 'stale-reads'],
  ['a delete is undone', 'deleted-record-returns', [create(), remove(), final(read(note(1)))]],
  [
    'an update undoes a delete',
    'deleted-record-returns',
    [create(), [TITLE, remove()], read(note(2, 1))],
    'last-writer-wins',
  ],
  ['two live records share an id', 'reused-id', [create(), create(2), read(note(1))]],
  ['an id has a second owner', 'reused-id', [create(), remove(), create(2), read(note(2))], 'reused-ids'],
  ['an update', 'rejected-write-applied', [create(), failed(TITLE, 'precondition-failed'), read(note(2, 1))]],
  ['a create', 'rejected-write-applied', [failed(create(), 'precondition-failed'), list([OLD])]],
  ['a list lags', 'list-disagrees', [create(), list([]), final(list([OLD]))], 'lagging-lists'],
  ['the final list omits a record', 'list-disagrees', [create(), final(list([])), final(read(note(1)))]],
  [
    'the final list has a deleted record',
    'list-disagrees',
    [create(), remove(), final(list([OLD])), read(null)],
  ],
  ['the final list repeats a record', 'list-disagrees', [create(), final(list([OLD, OLD]))]],
  ['both creates succeed', 'duplicate-unique-value', [[claim(1, '7'), claim(2, '8')]]],
  [
    'both updates succeed',
    'two-if-match-winners',
    [create(), [updateIf(note(1), { title: 2 }), updateIf(note(1), { title: 3 })]],
  ],
  [
    'both updates succeed while a delete may have taken effect',
    'two-if-match-winners',
    [create(), timedOut(remove()), [updateIf(note(1), note(2)), updateIf(note(1), note(3))], read(note(3))],
  ],
  [
    'an outdated version is accepted',
    'inconsistent-record',
    [create(), TITLE, updateIf(note(1), { text: 3 })],
  ],
  ['nobody wrote the value', 'inconsistent-record', [create(), read(note('"<b>"', 1))]],
  ['half of an update shows', 'inconsistent-record', [create(), [update(note(2)), read(note(2, 1))]]],
];
