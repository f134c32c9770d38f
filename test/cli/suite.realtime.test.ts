/** `faultline suite` with a cell that runs on real processes. */
import { expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { FORGETFUL } from './modules.ts';

const SUITE = `
shrink: 0
tests:
  - { targets: ./forgetful.ts, on: local, nemeses: none, seeds: 1, time-limit: 6, recovery: 1, rate: 50 }
`;

it('a suite of real runs announces one run at a time, and says how to shrink a failure', async () => {
  const user = new InProcessUser({ 'forgetful.ts': FORGETFUL, 'suite.yaml': SUITE });
  const { stdout, stderr } = await user.run('suite suite.yaml --night one --jobs 2 --json');
  const { failures } = JSON.parse(stdout);
  expect(stderr).toContain('1 at a time');
  expect(failures).toMatchObject([{ shrunk: null, note: expect.stringContaining('"faultline explain"') }]);
});
