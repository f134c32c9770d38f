/** Runs before each file of `npm test`, and fails the tests that break the rules of that tier. */
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, expect } from 'vitest';
import { EXHAUSTIVE } from '../tiers.ts';
import { usePretendedHost } from './pretended-host.ts';

usePretendedHost();

// An exhaustive run has no guard, because its further cases simulate far more.
if (!EXHAUSTIVE) {
  const { guard } = await import('./default-tier-guard.ts');
  const reportViolations = (): void => {
    const violations = guard.takeViolations();
    if (violations.length > 0) throw new Error(violations.join('\n'));
  };
  guard.startFile(readFileSync(expect.getState().testPath!, 'utf8'));
  afterEach(reportViolations);
  afterAll(reportViolations);
}
