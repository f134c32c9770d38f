import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { usedVersions } from './installations.ts';
import { installCommands } from './manifests.ts';

it('never has the reader install faultline from a registry', () => {
  const project = mkdtempSync(path.join(tmpdir(), 'installations-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const read = ['faultline', 'pg'].map((name) => {
    const dir = path.join(project, 'node_modules', name);
    mkdirSync(dir, { recursive: true });
    writeFileSync(path.join(dir, 'package.json'), JSON.stringify({ name, version: '1.0.0' }));
    return path.join(dir, 'index.js');
  });
  expect(installCommands([], [], usedVersions(read, [], [], {}), '1.0.0')).toEqual([
    'npm install --no-save ./faultline-1.0.0.tgz pg@1.0.0',
  ]);
});
