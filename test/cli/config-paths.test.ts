/** Option files that come from another directory. */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';

it("a schedule is found from the option file's ancestors, but the working directory comes first", async () => {
  const user = new InProcessUser();
  mkdirSync(path.join(user.dir, 'project/tests'), { recursive: true });
  user.write('project/tests/run.yaml', 'target: raft\nschedule: faults.yaml\n');
  const error = async () => (await user.run('test --config project/tests/run.yaml')).stderr;
  expect(await error()).toContain('cannot read faults.yaml');
  user.write('project/faults.yaml', '- { at: 1, fault: from-project, for: 1 }\n');
  expect(await error()).toContain('from-project');
  user.write('faults.yaml', '- { at: 1, fault: from-cwd, for: 1 }\n');
  expect(await error()).toContain('from-cwd');
});

it('a schedule can be a list in the option file', async () => {
  const user = new InProcessUser({
    'run.yaml': 'schedule:\n  - { at: 0.5, fault: kill, on: [n2], for: 100ms }\n',
  });
  const { faults } = await user.runJson(
    'test raft --config run.yaml -t 2 -r 10 -s 1 --recovery 1 --no-report',
  );
  expect(faults).toMatchObject([{ f: 'kill', nodes: ['n2'], effectCount: 1 }]);
});
