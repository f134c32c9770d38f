import { expect, it } from 'vitest';
import { Admission } from './admission.ts';

let lastId = 0;

/** Admits queries of one priority until one is shed, and returns their ids. */
function fill(admission: Admission, priority: number, nowMs = 0): number[] {
  const ids = [];
  while (admission.admit(++lastId, { priority, timeoutMs: 100 }, nowMs)) ids.push(lastId);
  return ids;
}

it('sheds the lowest priority first', () => {
  const admission = new Admission();
  expect([2, 1, 0].map((priority) => fill(admission, priority).length)).toEqual([4, 2, 2]);
});

it('raises its limit additively while it is busy, and lowers it once per overload', () => {
  const admission = new Admission();
  const round = (nowMs, latencyMs) => {
    const ids = fill(admission, 0, nowMs);
    for (const id of ids) admission.end(id, nowMs + latencyMs);
    return ids.length;
  };
  const sizes = Array.from({ length: 20 }, (_, i) => round(10 * i, 5));
  for (const [i, size] of sizes.slice(1).entries()) expect([0, 1]).toContain(size - sizes[i]);
  const before = round(1000, 80);
  expect(before).toBeGreaterThan(15);
  expect(round(2000, 5) / before).toBeCloseTo(0.7, 1);
});

it('does not raise a limit that is not used', () => {
  const admission = new Admission();
  for (let id = 0; id < 100; id++) {
    admission.admit(id, { priority: 0, timeoutMs: 100 }, id);
    admission.end(id, id);
  }
  expect(fill(admission, 0, 100)).toHaveLength(8);
});

it('keeps the slot of a query that has timed out, until it is presumed lost', () => {
  const admission = new Admission();
  const ids = fill(admission, 0);
  expect([admission.expire(500), fill(admission, 0, 500), admission.expire(1001)]).toEqual([[], [], ids]);
});
