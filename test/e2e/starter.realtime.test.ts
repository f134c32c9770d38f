/** The examples of docs/guides/extending.md work in the starter project, on real processes. */
import { cpSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../../src/deployments/linux/paths.ts';
import { InProcessUser } from '../cli/in-process.ts';

it("the starter project has a bug that the guide's nemesis provokes and the guide's model finds", async () => {
  const user = new InProcessUser();
  await user.run('init');
  for (const name of ['order-model.ts', 'crash-loop.ts'])
    cpSync(path.join(ROOT, 'examples/starter', name), path.join(user.dir, 'chaos', name));
  const plugins = '--workload ./chaos/order-model.ts --nemesis ./chaos/crash-loop.ts --nemesis-interval 1';
  const words = `test ./chaos/target.ts ${plugins} --set storage=memory -t 3 --recovery 5 --seed 1 --no-report`;
  expect(await user.runJson(words)).toMatchObject({
    valid: false,
    reasons: [expect.stringMatching(/^linearizable: /)],
    faults: expect.arrayContaining([expect.objectContaining({ nemesis: 'crash-loop', effectCount: 1 })]),
  });
});
