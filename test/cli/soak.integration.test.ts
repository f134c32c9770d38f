/** `faultline soak` with worker processes, whose number does not change the outcome. */
import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { DEADLY } from './modules.ts';
import { User } from './user.ts';

it('a soak gives each seed the same verdict for any number of jobs', async () => {
  const user = new InProcessUser();
  const words = 'soak raft --seeds 4 --first-seed 3 -t 2 -r 50 --recovery 1 --nemesis-interval 0.3';
  const one = await user.runJson(`${words} --jobs 1`);
  const three = JSON.parse((await user.start(`${words} --jobs 3 --json`)).stdout);
  expect(one).toMatchObject({ command: 'soak', run: null, seed: null, anomalies: [] });
  expect((one.seeds as { seed: number }[]).map(({ seed }) => seed)).toEqual([3, 4, 5, 6]);
  expect(three.seeds).toEqual(one.seeds);
  expect(three.counts).toEqual(one.counts);
  expect(existsSync(`${user.dir}/runs`)).toBe(false);
});

it('a soak names the seed of a process that dies', async () => {
  const user = new User({ 'deadly.ts': DEADLY });
  const { exitCode, stdout, stderr } = await user.run('soak ./deadly.ts --seeds 200 --jobs 1 -t 2');
  expect(stderr).toMatch(
    /the worker that ran seed 0 died \(SIGKILL\); to run it alone: npx .* test .* --seed 0$/,
  );
  expect({ exitCode, stdout }).toEqual({ exitCode: 255, stdout: '' });
});
