/**
 * Paths of compiled files. Nodes are separate processes and always run compiled code, even if the control
 * process runs from source, as it does in tests.
 */
import { existsSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { FaultlineError } from '../../core/errors.ts';
import { ROOT } from './package-root.ts';

export { ROOT };

const DIST = join(ROOT, 'dist');

export const HOST_PATH = compiledPath(fileURLToPath(new URL('../../host.ts', import.meta.url)));
export const WATCHDOG_PATH = compiledPath(
  fileURLToPath(new URL('./cleanup/cleanup-watchdog.ts', import.meta.url)),
);
export const AGENT_PATH = compiledPath(fileURLToPath(new URL('./agent.ts', import.meta.url)));
export const REAPER_PATH = compiledPath(fileURLToPath(new URL('./cleanup/reaper.ts', import.meta.url)));

/** What `HOST_PATH` needs besides the compiled modules: its loader and that loader's table. */
export const LOADER_FILES: readonly string[] = ['dist/bundle/startup.js', 'dist/bundle/modules.txt'];

/** The compiled path of one of our source files. The argument may already be under `dist`. */
export function compiledPath(source: string): string {
  const inside = relative(source.startsWith(DIST + sep) ? DIST : ROOT, source);
  return join(DIST, inside.replace(/\.ts$/, '.js'));
}

export function isBuilt(): boolean {
  return existsSync(HOST_PATH) && existsSync(WATCHDOG_PATH);
}

export function checkBuilt(): void {
  if (!isBuilt())
    throw new FaultlineError('not-built', `there is no ${HOST_PATH}; run "npm run build" first`);
}

/** The compiled path of a bundled module, relative to the package root. Null for a user's module. */
export function ownModule(file: string): string | null {
  const path = resolve(file);
  if (path.startsWith(DIST + sep)) return relative(ROOT, path);
  if (!path.endsWith('.ts') || !path.startsWith(ROOT + sep)) return null;
  const compiled = compiledPath(path);
  return existsSync(compiled) ? relative(ROOT, compiled) : null;
}
