/** A directory stands for the root of a container. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { commandFiles } from './command-files.ts';

it('links are followed inside the container, and the internals of a ConfigMap are skipped', () => {
  const root = mkdtempSync(join(tmpdir(), 'faultline-root-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'volume/..2026/main/directory'), { recursive: true });
  writeFileSync(join(root, 'volume/..2026/main/plain'), '', { mode: 0o644 });
  writeFileSync(join(root, 'program'), '', { mode: 0o755 });
  const links = {
    tests: '/volume',
    'volume/..data': '..2026',
    'volume/main': '..data/main',
    'volume/..2026/main/absolute': '/program',
    'volume/..2026/main/above': '../../../../../program',
    'volume/..2026/main/loop': 'loop',
    'volume/..2026/main/outside': process.execPath,
  };
  for (const [path, target] of Object.entries(links)) symlinkSync(target, join(root, path));
  const files = commandFiles('app', root, '/tests');
  expect(
    files.map(({ template, command, isExecutable }) => `${template}/${command} ${isExecutable}`),
  ).toEqual([
    'main/above true',
    'main/absolute true',
    'main/loop false',
    'main/outside false',
    'main/plain false',
  ]);
  expect(commandFiles('app', root, '/program/missing')).toEqual([]);
});
