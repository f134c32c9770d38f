/** Nothing else runs the benchmarks, so a change of the build could break them unnoticed. */
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

it('every benchmark loads after `npm run build:tools`', { timeout: 300_000 }, async () => {
  await execa('npm', ['run', 'build:tools'], { cwd: ROOT });
  const files = readdirSync(`${ROOT}/dist/tools/bench`).filter((name) => /(?<!^main)\.js$/.test(name));
  expect(files).toContain('linearizable.js');
  const script = `for (const file of ${JSON.stringify(files)})
    console.log(typeof (await import('./dist/tools/bench/' + file)).default.measure);`;
  const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', script], { cwd: ROOT });
  expect(stdout.split('\n')).toEqual(files.map(() => 'function'));
});
