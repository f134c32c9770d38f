/** A soak with default options finds each planted bug, and names it after its anomaly. */
import { describe, expect, it } from 'vitest';
import { runInCheckout } from '../../test/cli/in-checkout.ts';
import { BUGS } from './bugs.mjs';

const SOAK = 'soak examples/notes/target.yaml --on sim -j 1 --no-report';

describe('the notes application', { timeout: 900_000 }, () => {
  it.each(Object.keys(BUGS))('shows %s', async (bug) => {
    const { exitCode, stdout, stderr } = await runInCheckout(`${SOAK} --seeds 40 --set bug=${bug}`);
    expect(exitCode, stdout + stderr).toBe(1);
    expect(stdout).toMatch(new RegExp(`✗ resources: .*\\d ${bug}`));
  });

  it('is valid without a bug', async () => {
    const { exitCode, stdout, stderr } = await runInCheckout(`${SOAK} --seeds 12`);
    expect(exitCode, stdout + stderr).toBe(0);
  });
});
