/** `faultline suite` with a cell that runs on real processes. */
import { expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { FORGETFUL } from './modules.ts';

const SUITE = `
shrink: 0
tests:
  - { targets: ./forgetful.ts, on: local, nemeses: none, seeds: 1, time-limit: 6, recovery: 1, rate: 50 }
`;

it('a suite says how to shrink the failure of a real run', async () => {
  const user = new InProcessUser({ 'forgetful.ts': FORGETFUL, 'suite.yaml': SUITE });
  const { failures } = await user.runJson('suite suite.yaml --night one');
  expect(failures).toMatchObject([{ shrunk: null, note: expect.stringContaining('"faultline explain"') }]);
});
