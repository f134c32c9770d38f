/** What `faultline init` creates works as printed. */
import { mkdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../../src/deployments/linux/paths.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { nightly } from '../tiers.ts';

async function scaffolded() {
  const user = new InProcessUser();
  const { next } = await user.runJson('init');
  return { user, command: String(next).replace('npx --no-install faultline ', '') };
}

describe('the starter project', () => {
  it('is valid with the printed command', async () => {
    const { user, command } = await scaffolded();
    const { valid, reasons } = await user.runJson(`${command} --seed 1 --no-report`);
    expect({ valid, reasons }).toEqual({ valid: true, reasons: [] });
  });

  nightly(() => {
    it('passes its vitest tests', async () => {
      const { user } = await scaffolded();
      mkdirSync(path.join(user.dir, 'node_modules'));
      symlinkSync(ROOT, path.join(user.dir, 'node_modules/faultline'));
      symlinkSync(path.join(ROOT, 'node_modules/vitest'), path.join(user.dir, 'node_modules/vitest'));
      // An installed package is not transformed by vitest; a linked one would be.
      user.write(
        'vitest.config.mjs',
        'export default { test: { server: { deps: { external: [/\\/dist\\//] } } } };',
      );
      const options = { cwd: user.dir, reject: false, env: { NO_COLOR: '1' } };
      const { stdout, stderr } = await execa(
        process.execPath,
        ['node_modules/vitest/vitest.mjs', 'run'],
        options,
      );
      expect(stdout, stderr).toMatch(/Tests +2 passed \(2\)/);
    });
  });
});
