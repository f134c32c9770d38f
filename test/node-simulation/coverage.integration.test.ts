/** The code coverage that a soak collects from several worker processes. */
import { expect, it } from 'vitest';
import { SOAK, userOf } from './covered-server.ts';

it('a soak covers the same with any number of jobs', async () => {
  const user = userOf('server.cjs');
  const words = `${SOAK} --seeds 2 --nemesis kill,clock`;
  const one = await user.runJson(`${words} -j 1 --lcov one.info`);
  const two = JSON.parse((await user.start(`${words} -j 2 --lcov two.info --json`)).stdout);
  expect(two.coverage).toEqual(one.coverage);
  expect(one.coverage.pairs).toEqual([['clock', 'kill']]);
  expect(user.read('two.info')).toBe(user.read('one.info'));
});
