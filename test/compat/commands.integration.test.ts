/** The commands of the baseline that run many seeds or trials, start programs, or render reports. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { copyProject } from './baseline.ts';
import { testRecordedCommands } from './recorded-commands.ts';

testRecordedCommands('integration');

it('08e85d8a: a new report shows the stored conclusion, with its source line', async () => {
  const run = 'runs/20270108T163325.704Z-target.yaml-resources-seed1';
  const user = new InProcessUser();
  copyProject('08e85d8a', user.dir);
  expect((await user.run(`report ${run}`)).exitCode).toBe(0);
  const page = readFileSync(path.join(user.dir, run, 'report.html'), 'utf8');
  expect(page).toContain('A write was acknowledged before it was durable');
  expect(page).toContain('server.mjs:20');
});
