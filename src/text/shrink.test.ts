import { expect, it } from 'vitest';
import { summaryLine } from './shrink.ts';

const RUN = {
  scenario: { nodes: 1, concurrency: 1, nemeses: [], timeLimitS: 3, recoveryS: 1 },
  failure: { checker: 'a', type: 'b' },
  plan: { ops: [], endNs: 1e9 },
};

it.each([
  [false, 'ends this type of failure'],
  [true, 'ends the exit or changes its message'],
])('claims only what shrinking has shown, with isExit=%s', (isExit, claim) => {
  const shrinking = { original: RUN, smallest: RUN, pairs: [], isMinimal: true, isExit, cutoff: null };
  expect(summaryLine(shrinking)).toContain(`removing any one fault or operation ${claim}.`);
});
