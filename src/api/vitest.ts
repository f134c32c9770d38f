/** What `faultline/vitest` gives: everything of `faultline/testing`, and matchers for `expect`. */
import { expect } from 'vitest';
import type { TestOutcome } from './testing.ts';

export {
  checkFix,
  type FixOptions,
  run,
  soak,
  type Tested,
  type TestedSeeds,
  type TestOutcome,
} from './testing.ts';

expect.extend({
  toBeValid: ({ valid, text }: TestOutcome) => ({
    pass: valid === true,
    message: () => (valid === true ? `the run is valid, and should not be:\n${text}` : text),
  }),
  toFind({ anomalies, text }: TestOutcome, type: string) {
    const pass = anomalies.some((each) => each.type === type || each.checker === type);
    return { pass, message: () => `${type} was ${pass ? '' : 'not '}found:\n${text}` };
  },
});

declare module 'vitest' {
  // biome-ignore lint/suspicious/noExplicitAny: it must be declared as vitest has it.
  interface Matchers<T = any> {
    /** The verdict is `true`: neither an anomaly nor a doubt. */
    toBeValid(): T;
    /** There is an anomaly of this type, or of this checker: a test that a bug is caught. */
    toFind(type: string): T;
  }
}
