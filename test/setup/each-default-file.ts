/** Runs before each file of `npm test`, and fails the tests that break the rules of that tier. */
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, expect } from 'vitest';
import { guard } from './default-tier-guard.ts';

function reportViolations(): void {
  const violations = guard.takeViolations();
  if (violations.length > 0) throw new Error(violations.join('\n'));
}

guard.startFile(readFileSync(expect.getState().testPath!, 'utf8'));
afterEach(reportViolations);
afterAll(reportViolations);
