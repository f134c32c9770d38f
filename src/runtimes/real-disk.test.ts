import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { REAL_DISK } from './real-disk.ts';

const RUN = '20261123T011904.123Z-shop-set-seed7';

it.each([
  ['runs', []],
  [`runs/${RUN}`, []],
  [`results/${RUN}`, []],
  [`runs/suites/${RUN}`, []],
  ['runs/marathon', ['runs']],
  ['app/suites', ['app']],
])('a project with the directory %s lists %j', (directory, names) => {
  const project = mkdtempSync(path.join(tmpdir(), 'real-disk-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  mkdirSync(path.join(project, directory), { recursive: true });
  expect(REAL_DISK.names(project)).toEqual(names);
});
