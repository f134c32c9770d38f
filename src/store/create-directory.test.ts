import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createDirectory } from './create-directory.ts';

it('rejects a relative path once the working directory has been deleted', () => {
  const before = process.cwd();
  const root = mkdtempSync(path.join(tmpdir(), 'faultline-create-'));
  onTestFinished(() => {
    process.chdir(before);
    rmSync(root, { recursive: true });
  });
  const cwd = path.join(root, 'project');
  mkdirSync(cwd);
  process.chdir(cwd);
  createDirectory('runs/first');
  expect(existsSync(path.join(cwd, 'runs/first'))).toBe(true);

  rmSync(cwd, { recursive: true });
  expect(() => createDirectory('runs/second')).toThrow(
    'cannot create runs/second: the working directory has been deleted',
  );
  createDirectory(path.join(root, 'runs/third'));
  expect(existsSync(path.join(root, 'runs/third'))).toBe(true);
});
