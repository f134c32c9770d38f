import { expect, it } from 'vitest';
import type { StoredRun } from '../store/stored-run.ts';
import { failureOf } from './shrink.ts';

function invalid(checker: string, ...types: string[]) {
  return { checker, valid: false, anomalies: types.map((type) => ({ type, message: type, ops: [] })) };
}

it('shrinking and explain follow the most severe anomaly, among checkers and within one', () => {
  const results = [invalid('availability', 'unavailable'), invalid('queue', 'duplicate', 'lost')];
  expect(failureOf({ dir: 'run', result: { results } } as unknown as StoredRun)).toEqual({
    checker: 'queue',
    type: 'lost',
  });
});
