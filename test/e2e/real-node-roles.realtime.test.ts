/** Real nodes log their events in another format than simulated ones. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

it('the report of a run on real processes shows the leader and its term', async () => {
  const user = new InProcessUser();
  await user.run('test raft --on local --nodes 1 -s 1 -t 1 -r 20');
  expect(user.read('runs/latest/report.html')).toMatch(/leader term \d/);
});
