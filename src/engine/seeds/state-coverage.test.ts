import { expect, it } from 'vitest';
import { StateCoverage } from './state-coverage.ts';

it('states are sequences of events, regardless of node names and values', () => {
  const seen = (...lines: readonly (readonly [string, string])[]) => {
    const states = new StateCoverage();
    for (const [node, text] of lines) states.log({ node, text, timeNs: 0 });
    return new Set(states.states.map(([state]) => state));
  };
  const one = seen(['n1', 'elected term=1'], ['n2', 'follows']);
  expect(seen(['n3', 'elected term=7'], ['n1', 'follows'])).toEqual(one);
  expect(seen(['n1', 'elected term=1'], ['n1', 'follows'])).not.toEqual(one);
});

it('statements that first ran in the same instant are one state', () => {
  const states = new StateCoverage();
  states.addCode([{ id: 1, firstRunNs: [0, 0, 5, -1, 5] }]);
  expect(states.states.map(([, atNs]) => atNs)).toEqual([0, 5]);
});
