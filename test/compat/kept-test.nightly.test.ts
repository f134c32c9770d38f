/** The vitest file that `keep` of 0.2.0 wrote runs unchanged, and tells the fixed server from the faulty. */
import { mkdirSync, renameSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { copyProject } from './baseline.ts';
import { withLostWrites } from './observe.mjs';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

it('passes with the fix, and fails without it', async () => {
  const user = new User();
  const at = (file) => path.join(user.dir, file);
  copyProject('3870c82a', user.dir);
  renameSync(at('regressions/lost-write.vitest.ts'), at('regressions/lost-write.test.ts'));
  mkdirSync(at('node_modules'));
  symlinkSync(ROOT, at('node_modules/faultline'));
  symlinkSync(path.join(ROOT, 'node_modules/vitest'), at('node_modules/vitest'));
  // Vitest would transform a linked package, unlike an installed one.
  user.write('vitest.config.mjs', 'export default { test: { server: { deps: { external: [/dist/] } } } };');
  const vitest = () =>
    execa(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], {
      cwd: user.dir,
      reject: false,
      all: true,
    });

  const fixed = await vitest();
  expect(fixed.exitCode, fixed.all).toBe(0);
  user.write('server.mjs', withLostWrites(user.read('server.mjs')));
  expect(await vitest()).toMatchObject({
    exitCode: 1,
    all: expect.stringMatching(/(reproduced|not fixed): the saved run/),
  });
});
