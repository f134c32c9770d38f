import { expect, it } from 'vitest';
import { availability } from './availability/index.ts';
import { partialOutages } from './partial-outages.ts';
import { contextOf, faultOf, historyOf } from './testing/history.ts';

it('names a fault once if its nemesis has the same name', () => {
  const history = historyOf([{ process: 0, f: 'read', fromMs: 0, toMs: 1 }]);
  const faults = [{ ...faultOf(5, null), nemesis: 'pause', f: 'pause' }];
  const { summary } = availability().check(history, contextOf({ faults, isCutShort: true }));
  expect(summary).toMatch(/^pause at 0.005 s was still active/);
});

it.each([availability(), partialOutages()])(
  '$name does not blame an interrupted run for a heal',
  (checker) => {
    const history = historyOf([{ process: 0, f: 'read', fromMs: 0, toMs: 1 }]);
    const context = contextOf({ faults: [faultOf(5, null)], isCutShort: true });
    expect(checker.check(history, context)).toMatchObject({
      valid: 'unknown',
      summary: expect.stringMatching(/was still active when the run was cut short$/),
    });
  },
);
