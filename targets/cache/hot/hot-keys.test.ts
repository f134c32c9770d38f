import { describe, expect, it } from 'vitest';
import { HotKeys } from './hot-keys.ts';

const CACHES = 5;

/** Reads one key at a fixed rate, and returns its replica count after each second. */
function copiesBySecond(hot: HotKeys, { perS, seconds }: { perS: number; seconds: number }): number[] {
  let replicas = 1;
  return Array.from({ length: seconds }, (_, second) => {
    // Clients follow the hint, so this cache receives only its share.
    for (let i = 0; i < perS / replicas; i++) hot.read(7);
    hot.tick((second + 1) * 1000);
    replicas = hot.replicasOf(7);
    return replicas;
  });
}

describe('hot keys', () => {
  it('get a stable number of replicas that matches the read rate', () => {
    const hot = new HotKeys({ perS: 1000, caches: CACHES });
    expect(copiesBySecond(hot, { perS: 2900, seconds: 8 }).slice(2)).toEqual([3, 3, 3, 3, 3, 3]);
  });

  it('never get more replicas than there are caches', () => {
    const hot = new HotKeys({ perS: 1000, caches: CACHES });
    expect(Math.max(...copiesBySecond(hot, { perS: 50_000, seconds: 5 }))).toBe(CACHES);
  });

  it('cool down a few seconds after the reads stop', () => {
    const hot = new HotKeys({ perS: 1000, caches: CACHES });
    copiesBySecond(hot, { perS: 3000, seconds: 3 });
    const after = Array.from({ length: 6 }, (_, i) => {
      hot.tick((4 + i) * 1000);
      return hot.size;
    });
    expect(after).toEqual([1, 1, 1, 0, 0, 0]);
  });

  it('are not detected among many rarely read keys', () => {
    const hot = new HotKeys({ perS: 1000, caches: CACHES });
    for (let i = 0; i < 20_000; i++) hot.read(Math.imul(i % 2000, 0x9e3779b1));
    expect(hot.size).toBe(0);
  });
});
