/** `.ci/confine` hides the programs that a tier has not declared, although the machine has them. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';
import { isInstalled } from '../installed.ts';

const CONFINE = path.resolve(import.meta.dirname, '../../.ci/confine');
const DECLARED = ['node', 'npm', 'git', 'sh', 'awk'];
const UNDECLARED = ['cc', 'redis-server', '/usr/bin/redis-server', '/usr/lib/postgresql/*/bin/postgres'];

const canRun = process.getuid?.() === 0 && ['dpkg-query', ...UNDECLARED].every(isInstalled);
const obstacle = canRun ? '' : ': NOT TESTED, needs root, Debian, cc, Redis and PostgreSQL';

it.runIf(canRun)(`the default tier sees only Node, npm, git and the base system${obstacle}`, () => {
  const script = `
    for each in ${[...DECLARED, ...UNDECLARED].join(' ')}; do
      command -v "$each" >/dev/null && echo "$each"
    done
    [ -w /usr/bin ] || echo read-only`;
  const output = execFileSync(CONFINE, ['unit', 'sh', '-c', script], { encoding: 'utf8' });
  expect(output.trim().split('\n')).toEqual([...DECLARED, 'read-only']);
  expect(UNDECLARED.filter(isInstalled)).toEqual(UNDECLARED);
});
