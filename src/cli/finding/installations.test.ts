import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../deployments/linux/package-root.ts';
import { usedVersions } from './installations.ts';
import { installCommands } from './manifests.ts';

it('never has the reader install faultline from a registry', () => {
  const read = ['faultline', 'pg'].map((name) => {
    const at = projectWith({ [`node_modules/${name}/package.json`]: { name, version: '1.0.0' } });
    return at(`node_modules/${name}/index.js`);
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

function projectWith(files) {
  const project = mkdtempSync(path.join(tmpdir(), 'installations-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(project, name)), { recursive: true });
    writeFileSync(path.join(project, name), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return (name) => path.join(project, name);
}

it("leaves out faultline's copy of a driver only if the project has its own", () => {
  const at = projectWith({ 'node_modules/ioredis/package.json': { name: 'ioredis', version: '0.0.1' } });
  const own = path.join(ROOT, 'node_modules/ioredis/index.js');
  expect(usedVersions([own], [], [], {})).toMatchObject([{ name: 'ioredis' }]);
  expect(usedVersions([own, at('node_modules/ioredis/index.js')], [], [], {})).toEqual([
    { name: 'ioredis', version: '0.0.1', source: 'npm' },
  ]);
});

it('installs a Python library with conda if conda has installed it', () => {
  const record = 'lib/site-packages/redis-5.0.dist-info/RECORD';
  const at = projectWith({
    [record]: 'redis/__init__.py,,\n',
    'conda-meta/redis-py.json': { name: 'redis-py', version: '5.0', files: [record] },
  });
  const versions = usedVersions([at('lib/site-packages/redis/__init__.py')], [], [], {});
  expect(versions).toEqual([{ name: 'redis-py', version: '5.0', source: 'conda', libraryName: 'redis' }]);
  const commands = installCommands([], [], versions, '1.0.0').join('\n');
  expect(commands).toContain('--channel conda-forge redis-py=5.0');
  expect(commands).not.toContain('pip');
});
