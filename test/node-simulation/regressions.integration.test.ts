/** Regressions of the search benchmark's mistakes survive edits that shift the timing, and notice the fix. */
import { describe, expect, it } from 'vitest';
import { FIX, HARMLESS_EDITS, MISTAKES, writeProject } from '../../tools/bench/shared/regression-project.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { nightly, scaled } from '../tiers.ts';

async function checked(mistake, edit) {
  const user = new InProcessUser();
  return user.runJson(`test ${writeProject(user.dir, mistake, edit)} --no-report`);
}

/** The mistakes take the edits in rotation. */
const EDITS = Object.keys(HARMLESS_EDITS);
const editOf = (mistake) => EDITS.at((MISTAKES.indexOf(mistake) - 1) % EDITS.length);

describe.each(scaled(['consensus-no-fsync'], MISTAKES))('%s', { timeout: 600_000 }, (mistake) => {
  it.each([editOf(mistake)])('still fails after %s', async (name) => {
    expect(await checked(mistake, HARMLESS_EDITS[name])).toMatchObject({
      exitCode: 1,
      replayed: { same: true },
      fix: { status: 'fails' },
    });
  });

  // In the other tiers, test/cli/keep.integration.test.ts checks a fix.
  nightly(() => {
    it('passes after the fix', async () => {
      expect(await checked(mistake, FIX)).toMatchObject({ exitCode: 0, fix: { status: 'fixed' } });
    });
  });
});
