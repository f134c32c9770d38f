/** A default soak of compact replicated systems, each with classic mistakes and without invariants. */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { mistakes as consensus } from '../fixtures/node-systems/consensus.ts';
import { mistakes as primaryBackup } from '../fixtures/node-systems/primary-backup.ts';
import { scaled } from '../tiers.ts';

const DIRECTORY = fileURLToPath(new URL('../fixtures/node-systems', import.meta.url));
const MISTAKES = { consensus, 'primary-backup': primaryBackup };
/** A soak is not known to find these. `scripted-mistakes.test.ts` shows that they reach a client. */
const NOT_FOUND = [
  'consensus forgets-vote',
  'consensus commits-old-terms',
  'primary-backup accepts-late-writes',
  'primary-backup trusts-backup-after-restart',
];
const ALL = Object.entries(MISTAKES)
  .flatMap(([system, own]) => Object.keys(own).map((each) => [system, each]))
  .filter((subject) => !NOT_FOUND.includes(subject.join(' ')));

describe.each(scaled([['consensus', 'local-reads']], ALL))('%s with the mistake %s', (system, mistake) => {
  it('is invalid, and the same scenario is valid without it', { timeout: 3_600_000 }, async () => {
    const user = new InProcessUser({});
    const soak = `soak ${DIRECTORY}/${system}.ts --on sim --set mistake=${mistake} --seeds 1000 -j 1`;
    const found = await user.run(`${soak} --no-report`);
    expect(found.exitCode, found.stdout + found.stderr).toBe(1);
    const [, reproduce] = /^reproduce +npx --no-install faultline (.*)$/m.exec(found.stdout);
    const fixed = await user.run(`${reproduce.replace(`mistake=${mistake}`, 'mistake=none')} --no-report`);
    expect(fixed.stdout, fixed.stderr).toMatch(/^VALID/);
  });
});
