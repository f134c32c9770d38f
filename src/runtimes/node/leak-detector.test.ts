import fs from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { inSimulator } from '../../../test/conformance/node/harness.ts';
import { scratchDirectory } from '../../../test/setup/scratch.ts';

it('does not blame a program for the clock that graceful-fs reads in the host process', async () => {
  const { closeSync } = fs;
  const wrapper = (fd) => {
    closeSync(fd);
    Date.now();
  };
  fs.closeSync = Object.assign(wrapper, { [Symbol.for('graceful-fs.previous')]: closeSync });
  onTestFinished(() => {
    fs.closeSync = closeSync;
  });
  const script = path.join(scratchDirectory('faultline-graceful-'), 'main.cjs');
  fs.writeFileSync(script, "console.log(require('node:fs').readFileSync(__filename).length > 0);");
  expect(await inSimulator(script)).toMatchObject({ stdout: 'true\n', status: 0 });
  expect(fs.closeSync).toBe(wrapper);
});
