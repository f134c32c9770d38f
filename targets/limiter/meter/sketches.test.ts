/** Sketches of many keys are as exact as they say. */
import { describe, expect, it } from 'vitest';
import { CountMin, WIDTH } from './count-min.ts';
import { HyperLogLog } from './hyper-log-log.ts';

const KEYS = 50_000;

describe('sketches of 50,000 keys', () => {
  it('never underestimate, and rarely overestimate by more than e / WIDTH of the total', () => {
    const counts = new CountMin();
    for (let i = 0; i < KEYS; i++) counts.add(`k${i}`, 1 + (i % 10));
    const most = (Math.E / WIDTH) * KEYS * 5.5;
    const errors = Array.from({ length: KEYS }, (_, i) => counts.estimate(`k${i}`) - (1 + (i % 10)));
    expect(errors.filter((error) => !(error >= 0))).toEqual([]);
    const tooHigh = errors.filter((error) => error > most).length;
    expect(tooHigh / KEYS).toBeLessThan(Math.exp(-5));
  });

  it('have no key that collides in every row with one of a hundred others', () => {
    const counts = new CountMin();
    for (let i = 0; i < 100; i++) counts.add(`busy${i}`, 1);
    const strangers = Array.from({ length: KEYS }, (_, i) => `k${i}`);
    expect(strangers.filter((key) => counts.estimate(key) > 0)).toEqual([]);
  });

  it('saturate instead of wrapping around', () => {
    const counts = new CountMin();
    for (let i = 0; i < 3; i++) counts.add('k', 0xffff_fff0);
    expect(counts.estimate('k')).toBe(0xffff_ffff);
  });

  it.each([10, 1000, KEYS])('estimate the cardinality of %i keys, also after a merge', (keys) => {
    const [all, odd, even] = [new HyperLogLog(), new HyperLogLog(), new HyperLogLog()];
    for (let i = 0; i < keys; i++) {
      all.add(`k${i}`);
      (i % 2 === 0 ? even : odd).add(`k${i}`);
    }
    expect(Math.abs(all.estimate() - keys) / keys).toBeLessThan(0.05);
    odd.join(even.registers);
    expect(odd.estimate()).toBe(all.estimate());
  });
});
