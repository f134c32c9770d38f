import fc from 'fast-check';
import { expect, it } from 'vitest';
import { KeyedRandom } from '../random.ts';
import { lostWrite, misdirectedWrite, SECTOR_BYTES } from './sector-faults.ts';

/** A file whose sectors are filled with these bytes. */
const file = (fills: readonly number[]) =>
  Uint8Array.from({ length: fills.length * SECTOR_BYTES }, (_, i) => fills[Math.floor(i / SECTOR_BYTES)]!);
const random = (seed: number) => new KeyedRandom(seed, 'test');

it('a misdirected write copies another sector, and never touches bytes past the limit', () => {
  const content = file([1, 2, 3, 4]);
  fc.assert(
    fc.property(fc.integer({ min: 1, max: content.length }), fc.nat(), (limit, seed) => {
      const { offset, bytes } = misdirectedWrite(content, limit, random(seed))!;
      expect(offset % SECTOR_BYTES).toBe(0);
      expect(bytes.length).toBe(Math.min(SECTOR_BYTES, limit - offset));
      expect(new Set(bytes).size).toBe(1);
      expect([1, 2, 3, 4].filter((fill) => fill !== content[offset])).toContain(bytes[0]);
    }),
    { seed: 1 },
  );
});

it('a lost write reverts a sector that has changed, to zeros if it did not exist', () => {
  for (let seed = 0; seed < 10; seed++) {
    expect(lostWrite(file([1, 2, 3]), Infinity, file([1, 9, 3]), random(seed))).toEqual({
      offset: SECTOR_BYTES,
      bytes: file([9]),
    });
    expect(lostWrite(file([1, 2, 0]), Infinity, file([1]), random(seed))).toEqual({
      offset: SECTOR_BYTES,
      bytes: file([0]),
    });
  }
});

it('there is no fault if it would change nothing', () => {
  expect(misdirectedWrite(file([1]), Infinity, random(1))).toBe(null);
  expect(misdirectedWrite(file([7, 7, 7]), Infinity, random(1))).toBe(null);
  expect(lostWrite(file([1, 2]), SECTOR_BYTES, file([1]), random(1))).toBe(null);
  expect(lostWrite(file([1, 2]), 0, file([]), random(1))).toBe(null);
});
