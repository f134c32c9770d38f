import { describe, expect, it } from 'vitest';
import { contextOf, faultOf, historyOf, type Line, lines } from './testing/history.ts';
import { unbroken } from './unbroken.ts';

/** `faultOf` makes partitions. */
function check(list: readonly Line[], faults: readonly string[] = []) {
  const context = contextOf({ faults: [faultOf(1000, 2000)] });
  return unbroken({ faults, graceMs: 100 }).check(historyOf(lines(list)), context);
}

const DURING: Line = [1, 'write 1', 1500, 1600, 'fail'];

describe('unbroken', () => {
  it('tolerates failures at startup, and during or just after another fault', () => {
    const result = check([
      [2, 'read 1', 10, 20, 'info'],
      DURING,
      [1, 'read 1', 2050, 2060, 'fail'],
      [1, 'read 1', 2200, 2210],
    ]);
    expect(result.valid, result.summary).toBe(true);
    expect(result.stats).toEqual({ judged: 1, excused: 3 });
  });

  it('tolerates no failure under a fault that the system must survive', () => {
    const result = check([[1, 'read 1', 1200, 1210], DURING], ['partition']);
    expect(result.valid).toBe(false);
    expect(result.anomalies).toHaveLength(1);
    expect(result.anomalies[0]).toMatchObject({ type: 'interrupted', ops: [2] });
    expect(result.anomalies[0]!.message).toMatch(/failed.* overlapped no faults other than partition$/);
  });

  it('treats a missing response as a failure', () => {
    const result = check([[1, 'read 1', 500, 600, 'info']]);
    expect(result.anomalies[0]!.message).toContain('got no response');
  });
});
