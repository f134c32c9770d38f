import { expect, it } from 'vitest';
import { availability } from './availability/index.ts';
import { partialOutages } from './partial-outages.ts';
import { contextOf, faultOf, historyOf } from './testing/history.ts';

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
