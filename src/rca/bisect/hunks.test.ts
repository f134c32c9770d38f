import { expect, it } from 'vitest';
import { hunksOf, patched } from './hunks.ts';

const BEFORE = 'a\nb\r\nc\nd\ne';
const AFTER = 'new\na\nB\r\nB2\nc\ne\n';
const DIFF = [
  '--- a',
  '+++ b',
  '@@ -0,0 +1 @@\n+new',
  '@@ -2 +3,2 @@ a\n-b\r\n+B\r\n+B2',
  '@@ -4,2 +6 @@ c\n-d\n-e\n\\ No newline at end of file\n+e\n',
].join('\n');

it('applies any subset of the hunks, byte for byte', () => {
  const [insertion, edit, end] = hunksOf('f', DIFF, BEFORE, AFTER).map(({ lines }) => lines!);
  expect(edit).toEqual({ index: 1, newLine: 3, removed: ['b\r\n'], added: ['B\r\n', 'B2\n'] });
  expect(patched(BEFORE, [])).toBe(BEFORE);
  expect(patched(BEFORE, [insertion!, edit!, end!])).toBe(AFTER);
  expect(patched(BEFORE, [edit!])).toBe('a\nB\r\nB2\nc\nd\ne');
  expect(patched(BEFORE, [insertion!, end!])).toBe('new\na\nb\r\nc\ne\n');
});
