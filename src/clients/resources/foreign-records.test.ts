import { expect, it } from 'vitest';
import { parseBody } from '../result.ts';
import { ForeignRecordFilter } from './foreign-records.ts';
import { Marks } from './marks.ts';

const marks = new Marks('11111111-2222-4333-8444-555555555555');
const filter = new ForeignRecordFilter(marks, [{ example: { note: { title: 'a' } } }]);
const OWN = { id: 2, title: marks.valueFor('a', 1), state: 'open' };
const FOREIGN = { id: 1, title: 'private', salary: 4321 };
const PRIVATE = /private|4321/;

function shown(data: unknown, readsRecords: boolean, isSuccess = true): string {
  const text = typeof data === 'string' ? data : JSON.stringify(data);
  const response = { isSuccess, text, body: parseBody(text) };
  return filter.filteredResponse({ request: '', response, readsRecords })!.text;
}

it.each([
  ['a list', [FOREIGN, OWN]],
  ['an envelope', { edges: [{ node: FOREIGN }, { node: OWN }] }],
  ['a map', { 1: FOREIGN, 2: OWN }],
  ['a parent', { ...FOREIGN, notes: [OWN] }],
  ['an embedded record', { ...OWN, author: { name: 'private' } }],
  ['JSON in a text', [{ all: JSON.stringify([FOREIGN, OWN]) }]],
])("shows only the run's record in %s", (_, body) => {
  for (const text of [shown(body, true), shown(body, false), shown(body, false, false)]) {
    expect(text).not.toMatch(PRIVATE);
    expect(text).toContain(JSON.stringify(OWN).slice(1, -1));
  }
});

it.each([[{ name: 'private' }], [['private', OWN.title]], ['<li>private'], ['[{"title":"private"},{']])(
  'hides the unknown format %j in a read',
  (body) => expect(shown(body, true)).not.toMatch(PRIVATE),
);

it('keeps what explains a misfit', () => {
  expect(shown({ items: [FOREIGN, FOREIGN] }, true)).toBe(
    '{"items":[{"id":"…","title":"…","salary":"…"},"1 more without a mark"]}',
  );
  expect(shown({ total: 9, items: [OWN] }, true)).toContain('"total":9');
  expect(shown({ title: ['is too long'] }, false, false)).toContain('is too long');
  expect(shown({ id: 4, status: 'failed' }, false)).toContain('failed');
});
