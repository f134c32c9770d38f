import { expect, it } from 'vitest';
import { violationLines } from './first-violation.ts';

const message = 'limit violated at 0.010 s on n1: n1 has 4 requests: too many';
const violation = { kind: 'invariant', type: 'limit', message, steps: [], atMs: 10 };

it('an invariant is named once', () => {
  expect(violationLines(violation, ['At 0.010 s, n1 has 4…'])).toEqual([
    'First violated invariant, limit, at 0.010 s on n1: n1 has 4 requests: too many',
  ]);
});

it('an invariant that the conclusion quotes is not repeated', () => {
  expect(violationLines(violation, ['At 0.010 s, n1 has 4 requests: too many (violating limit).'])).toEqual(
    [],
  );
});

it('a crash that the conclusion quotes is repeated only for the sake of its output', () => {
  const crash = { kind: 'crash', type: 'exit', message: 'node n1 exited', steps: [], atMs: 10 };
  expect(violationLines(crash, ['Node n1 exited.'])).toEqual([]);
  expect(violationLines({ ...crash, steps: ['It logged this.'] }, ['Node n1 exited.'])).toHaveLength(2);
});
