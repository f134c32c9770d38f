import { expect, it } from 'vitest';
import type { CheckResult } from '../../src/index.ts';
import { withExcused } from './excused.ts';

const VALID: CheckResult = { checker: 'c', valid: true, summary: 'fine', anomalies: [] };
const excuse = (excused: number, total = 10) => ({ excused, total, reason: 'reason', advice: 'advice' });

it('leaves a result alone if at most half of the history is excused', () => {
  expect(withExcused(VALID, excuse(5))).toBe(VALID);
  expect(withExcused(VALID, excuse(0, 0))).toBe(VALID);
});

it('adds a warning if most of the history is excused', () => {
  expect(withExcused({ ...VALID, warnings: ['other'] }, excuse(6))).toMatchObject({
    ...VALID,
    warnings: ['other', 'reason; advice'],
  });
});

it('is unknown if all of the history is excused, unless a larger error would have been found', () => {
  expect(withExcused(VALID, excuse(10))).toMatchObject({
    valid: 'unknown',
    summary: 'reason, so nothing was verified; advice',
  });
  expect(withExcused(VALID, { ...excuse(10), findsLargerErrors: true })).toMatchObject({
    ...VALID,
    warnings: ['reason; advice'],
  });
});

it('never weakens a failure', () => {
  const invalid = { ...VALID, valid: false };
  expect(withExcused(invalid, excuse(10))).toBe(invalid);
});
