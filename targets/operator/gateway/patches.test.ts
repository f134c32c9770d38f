import { describe, expect, it } from 'vitest';
import { applyJsonPatch } from './patches.ts';

const OBJECT = { list: [1, { a: 1, b: 2 }], 'a/b': 3, spec: {} };

describe('JSON Patch', () => {
  it.each([
    [
      { op: 'add', path: '/list/-', value: 4 },
      { ...OBJECT, list: [...OBJECT.list, 4] },
    ],
    [
      { op: 'add', path: '/list/0', value: 0 },
      { ...OBJECT, list: [0, ...OBJECT.list] },
    ],
    [
      { op: 'replace', path: '/a~1b', value: null },
      { ...OBJECT, 'a/b': null },
    ],
    [
      { op: 'remove', path: '/list/1' },
      { ...OBJECT, list: [1] },
    ],
    [{ op: 'test', path: '/list/1', value: { b: 2, a: 1 } }, OBJECT],
    [
      { op: 'copy', from: '/list/0', path: '/spec/x' },
      { ...OBJECT, spec: { x: 1 } },
    ],
    [
      { op: 'move', from: '/list/0', path: '/list/1' },
      { ...OBJECT, list: OBJECT.list.toReversed() },
    ],
  ])('applies %j', (operation, expected) => {
    expect(applyJsonPatch(OBJECT, [operation])).toEqual(expected);
  });

  it.each([
    [{ op: 'test', path: '/list/0', value: 2 }, '/list/0 is 1, not 2'],
    [{ op: 'replace', path: '/missing', value: 1 }, 'there is nothing at /missing'],
    [{ op: 'remove', path: '/list/2' }, 'there is nothing at /list/2'],
    [{ op: 'add', path: '/list/3', value: 1 }, 'there is nothing at /list/3'],
    [{ op: 'add', path: '/spec/x' }, 'add needs a value'],
    [{ op: 'move', path: '/spec/x' }, 'is not a JSON Pointer'],
    [{ op: 'move', from: '/spec', path: '/spec/x' }, 'there is nothing at /spec/x'],
    [{ op: 'swap', path: '/spec' }, 'unknown operation "swap"'],
  ])('rejects %j', (operation, message) => {
    expect(() => applyJsonPatch(OBJECT, [operation])).toThrow(message);
  });
});
