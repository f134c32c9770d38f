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

it('follows a named anomaly, and lists those of the run if it has no such one', () => {
  const results = [invalid('availability', 'unavailable'), invalid('queue', 'duplicate', 'lost')];
  const stored = { dir: 'run', result: { results } };
  expect(failureOf(stored, 'unavailable')).toEqual({ checker: 'availability', type: 'unavailable' });
  expect(() => failureOf(stored, 'G0')).toThrow('run has no anomaly "G0", only lost, duplicate, unavailable');
});
