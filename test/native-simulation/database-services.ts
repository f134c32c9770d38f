/** Defines tests of the applications in test/fixtures/database-services, where their programs exist. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { it } from 'vitest';

export const APPLICATIONS = fileURLToPath(new URL('../fixtures/database-services', import.meta.url));
const TRACER = new URL('../../dist/src/runtimes/native/tracer/tracer.node', import.meta.url);

function isInstalled(program: string): boolean {
  const script = 'for each in $0; do command -v "$each" || test -e "$each" && exit; done; exit 1';
  return spawnSync('sh', ['-c', script, program]).status === 0;
}

export function itWithServers({ install }, name: string, test: () => Promise<void>): void {
  const canRun = process.arch === 'x64' && existsSync(TRACER) && install.programs.every(isInstalled);
  const needs = `${install.packages.join(', ')} and a C compiler on Linux x86-64`;
  it.runIf(canRun)(canRun ? name : `${name}: NOT TESTED, needs ${needs}`, { timeout: 600_000 }, test);
}
