import { expect, it } from 'vitest';
import { mismatchView } from './mismatch.ts';

const value = (given, unit) => ({ kind: 'value', value: given, unit });
const upTo = (count) => Array.from({ length: count }, (_, i) => i);

/** Each side as text, with the parts that differ between asterisks. */
function sides(expected, observed) {
  const view = mismatchView({ subject: 'the read', expected, observed });
  return [view.expected, view.observed].map((parts) =>
    parts.map(({ text, isDifferent }) => (isDifferent ? `*${text}*` : text)).join(''),
  );
}

it.each([
  [{ kind: 'one-of', values: [2, 9, null] }, value(1), ['*2, 9 or null*', '*1*']],
  [value('1'), value(1), ['*"1"*', '*1*']],
  [{ kind: 'range', max: 5, unit: 'permits' }, value(6, 'permits'), ['*at most 5* permits', '*6* permits']],
  [{ kind: 'range', min: 0, max: 0 }, { kind: 'range', min: 1 }, ['*0*', '*at least 1*']],
  [
    { kind: 'elements', present: [17] },
    { kind: 'elements', absent: [17], size: 214 },
    ['*contains 17*', '*lacks 17* (214 elements in all)'],
  ],
  [value([1, 2, 3]), value([1, 3]), ['[1, *2*, 3]', '[1, 3]']],
  [value({ ready: 3, v: 1 }), value({ ready: 0, v: 1 }), ['*ready: 3*, v: 1', '*ready: 0*, v: 1']],
])('marks what differs between %j and %j', (expected, observed, texts) => {
  expect(sides(expected, observed)).toEqual(texts);
});

it('shows the difference of two long lists, and counts the rest', () => {
  const [expected, observed] = sides(value(upTo(500)), value(upTo(500).with(250, -1)));
  expect(expected).toBe('[… 249 more …, 249, *250*, … 249 more …]');
  expect(observed).toBe('[… 249 more …, 249, *-1*, … 249 more …]');
});

it.each([undefined, 'text', { expected: value(1) }, { expected: value(1), observed: { kind: 'newer' } }])(
  'has no view of %j',
  (mismatch) => {
    expect(mismatchView(mismatch)).toBeUndefined();
  },
);
