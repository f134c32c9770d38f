/** Ctrl-C reaches the whole process group, and with it the child process in which esbuild compiles. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';

it('compiles again after the process group got SIGINT', async () => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'interrupted-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const built = new URL('../../dist/src', import.meta.url);
  const script = `
    import { bundle } from '${built}/catalog/bundle.js';
    import { transform } from '${built}/runtimes/node/loader/transform.js';
    process.on('SIGINT', () => {});
    for (const round of [1, 2, 3]) {
      const sources = await bundle('a.ts', { outfile: 'a.mjs' });
      console.log(sources.length, transform('let a: number = ' + round, 'a.ts').code.trim());
      process.kill(-process.pid, 'SIGINT');
    }`;
  writeFileSync(path.join(cwd, 'a.ts'), 'export default 1;');
  writeFileSync(path.join(cwd, 'main.mjs'), script);
  const { stdout } = await execa(process.execPath, ['main.mjs'], { cwd, detached: true });
  expect(stdout).toBe('1 let a = 1;\n1 let a = 2;\n1 let a = 3;');
});
