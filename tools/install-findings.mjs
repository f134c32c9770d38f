/** `npm run install:findings`: installs the packages of examples/npm, unless they match their lockfile. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

const FINDINGS = path.join(import.meta.dirname, '../examples/npm');

/** Whether the installation in `dir`, which npm records in a hidden lockfile, has the locked versions. */
export function isInstalled(dir = FINDINGS) {
  const record = path.join(dir, 'node_modules/.package-lock.json');
  if (!existsSync(record)) return false;
  const [locked, installed] = [path.join(dir, 'package-lock.json'), record].map(
    (file) => JSON.parse(readFileSync(file, 'utf8')).packages,
  );
  return Object.entries(locked).every(([name, { version, optional }]) =>
    name in installed ? installed[name].version === version : name === '' || optional,
  );
}

if (process.argv[1] === import.meta.filename && !isInstalled())
  process.exitCode = spawnSync('npm ci', { cwd: FINDINGS, shell: true, stdio: 'inherit' }).status ?? 1;
