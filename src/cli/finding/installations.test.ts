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

it('lists a Python package whose bytecode was read, and none for its metadata', () => {
  const project = mkdtempSync(path.join(tmpdir(), 'installations-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const installed = (file) => path.join(project, 'site-packages', file);
  for (const name of ['amqp', 'pip']) {
    const info = `${name}-1.0.dist-info`;
    mkdirSync(installed(info), { recursive: true });
    writeFileSync(installed(`${info}/RECORD`), `${name}/__init__.py,,\n${info}/entry_points.txt,,\n`);
  }
  const read = ['amqp/__pycache__/__init__.cpython-312.pyc', 'pip-1.0.dist-info/entry_points.txt'];
  expect(usedVersions(read.map(installed), [], [], {})).toEqual([
    { name: 'amqp', version: '1.0', source: 'pip' },
  ]);
});
