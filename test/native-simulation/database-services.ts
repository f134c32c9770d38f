/** Defines tests of the applications in test/fixtures/database-services, where their programs exist. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { it } from 'vitest';
import { isInstalled } from '../installed.ts';

export const APPLICATIONS = fileURLToPath(new URL('../fixtures/database-services', import.meta.url));
const TRACER = new URL('../../dist/src/runtimes/native/tracer/tracer.node', import.meta.url);

/** Debian installs the module of python3-NAME as NAME. */
function hasModule(debianPackage: string): boolean {
  const [, name] = /^python3-(.*)/.exec(debianPackage) ?? [];
  return name === undefined || existsSync(`/usr/lib/python3/dist-packages/${name}`);
}

export function itWithServers({ install }, name: string, test: () => Promise<void>): void {
  const hasAll = install.programs.every(isInstalled) && install.packages.every(hasModule);
  const canRun = process.arch === 'x64' && existsSync(TRACER) && hasAll;
  const needs = `${install.packages.join(', ')} and a C compiler on Linux x86-64`;
  it.runIf(canRun)(canRun ? name : `${name}: NOT TESTED, needs ${needs}`, { timeout: 600_000 }, test);
}
