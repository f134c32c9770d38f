import { expect, it } from 'vitest';
import { splitShared } from './shared-rows.ts';

const [a, b, c] = ['a', 'b', 'c'].map((name) => [name, `the meaning of ${name}`]);

it('refers to rows that an earlier section states, but only to equal ones', () => {
  const otherC = ['c', 'another meaning'];
  const split = splitShared(Object.entries({ first: [a, b, c], second: [a, otherC, b] }), 2);
  expect(split.get('first')).toEqual({ rows: [a, b, c], elsewhere: new Map() });
  expect(split.get('second')).toEqual({ rows: [otherC], elsewhere: new Map([['first', ['a', 'b']]]) });
});

it('repeats rows that are too few for a link', () => {
  const split = splitShared(Object.entries({ first: [a, b], second: [a, c] }), 2);
  expect(split.get('second')).toEqual({ rows: [a, c], elsewhere: new Map() });
});
