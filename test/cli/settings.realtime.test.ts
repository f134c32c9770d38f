/** Target settings on a real deployment, where no seed samples them. */
import { expect, it } from 'vitest';
import { nightly } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';
import { TUNED } from './modules.ts';
import { BRIEF, found } from './tuned-runs.ts';

const user = new InProcessUser({ 'tuned.ts': TUNED });
const TEST = `test ./tuned.ts -s 1 --on local ${BRIEF}`;

nightly(() => {
  it('settings have their default values', async () => {
    expect(found(await user.runJson(TEST))).toEqual(['65536 index']);
  });
});

it('settings can be overridden, and appear in the reproduce command', async () => {
  const answer = await user.runJson(`${TEST} --set segmentBytes=99 --set reads=lease`);
  expect(found(answer)).toEqual(['99 lease']);
  expect(answer.reproduce).toContain('--set segmentBytes=99,reads=lease');
  expect((await user.runJson(`replay ${answer.run}`)).comparison).toBe(null);
});
