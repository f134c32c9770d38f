import { expect, it } from 'vitest';
import { Marks, markablePaths } from './marks.ts';

const marks = new Marks('12345678-1234-4234-8234-000000000001');
const otherRun = new Marks('87654321-1234-4234-8234-000000000002');

it.each([
  ['a', 'cbbbb17'],
  ['', 'cbbbb17'],
  ['Hello, world!', 'Hello, cbbbb17!'],
  ['atleasttwelve', 'atleascbbbb17'],
  ['my-first-post', 'my-first-cbbbb17'],
  ['SKU-1', 'SKU-CBBBB17'],
  ['<p>text</p>', '<p>cbbbb17</p>'],
  ['ann@example.com', 'cbbbb17@example.com'],
  ['photo.png', 'cbbbb17.png'],
  ['https://example.com', 'https://example.com/cbbbb17'],
  ['https://example.com/a/b.png?x=1', 'https://example.com/a/cbbbb17.png?x=1'],
  ['00000000-0000-4000-8000-00000000000f', '12345678-1234-4234-8234-000000000017'],
  [3, 101_000_017],
  ['3', '101000017'],
])('a mark in %j keeps its format, and only its own run finds it', (example, value) => {
  expect(marks.valueFor(example, 17)).toBe(value);
  for (const read of [value, ` ${value} `.toUpperCase()]) expect(marks.markIn(example, read)).toBe(17);
  expect([otherRun.markIn(example, value), marks.markIn(example, example)]).toEqual([undefined, undefined]);
});

it.each([
  ['<a href="/cbbbb17">cbbbb17</a>\n', 17],
  [{ raw: 'cbbbb17', rendered: '<p>Cbbbb17</p>' }, 17],
  ['cbbbb17 cbbbb18', undefined],
  [marks.keyValues(17).key, undefined],
  [null, undefined],
])('the value %j has the mark %s', (value, mark) => {
  expect(marks.markIn('a', value)).toBe(mark);
});

it('finds the fields that can hold marks', () => {
  const rigid = { due: '2027-01-02T10:00:00Z', price: '9.99', colour: '#ff0000', done: false, ratio: 0.5 };
  const example = { title: 'a', author: { age: 3 }, tags: ['x', 'y'], post: '{posts.id}', rigid };
  expect(markablePaths(example)).toEqual(['title', 'author.age', 'tags.0']);
});
