import { expect, it } from 'vitest';
import { readSubject } from './subject.ts';

it.each([
  [null, /its conclusion; run "faultline explain \S+" first$/],
  [{ conclusion: [] }, /"explain" stopped before it had both; run "faultline explain \S+" first.*--budget/],
])('says how to get a shrunk run, given the explanation %j', (cause, message) => {
  const stored = { dir: 'src', scenario: { on: 'sim' }, cause };
  expect(() => readSubject(stored, [], {})).toThrow(message);
});
