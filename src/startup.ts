/**
 * The fast start of the command and its workers: faultline loads its own modules, with a code cache. The
 * build bundles this file as `#startup`. Both the bundle and this module are one directory below `dist`.
 */
import { createRequire } from 'node:module';
import path from 'node:path';
import { cacheDirectory } from './cache-directory.ts';
import { CodeCache } from './startup/code-cache.ts';
import type { convert } from './startup/convert.ts';
import { EntryPoints } from './startup/entry-points.ts';
import { ModuleLoader } from './startup/module-loader.ts';
import { checksum, ModuleTable } from './startup/module-table.ts';
import { LOADER_KEY, type RunningLoader } from './startup/running.ts';

export type Import = <Module>(url: URL) => Promise<Module>;

const ROOT = new URL('..', import.meta.url).href;

export const importWithNode: Import = (url) => import(url.href);

/**
 * Call this once in a process. `role` names what the process does, and selects its cache file. Only Node's
 * loader applies source maps, so it stays in charge under `--enable-source-maps`.
 */
export function startLoader(role: string): Import {
  if (process.sourceMapsEnabled) return importWithNode;
  const cache = new CodeCache(cacheFile(role));
  const loader = new ModuleLoader({
    root: ROOT,
    table: moduleTable(),
    cache,
    beforeOutsideFile: () => entryPoints.shareWithImport(),
  });
  const entryPoints: EntryPoints = new EntryPoints(ROOT, loader);
  entryPoints.shareWithRequire();
  const running: RunningLoader = { require: (url) => loader.require(url), saveCodeCache: () => cache.save() };
  Object.defineProperty(globalThis, Symbol.for(LOADER_KEY), { value: running });
  process.on('exit', running.saveCodeCache);
  return (url) => loader.import(url.href) as Promise<never>;
}

/**
 * For the process of a real node. It has no code cache, because a node must leave no file behind. A user's
 * module reaches a node as a bundle with its own copy of the SDK, so no entry point is shared.
 */
export function startNodeLoader(): Import {
  if (process.sourceMapsEnabled) return importWithNode;
  const cache = new CodeCache(undefined);
  const loader = new ModuleLoader({ root: ROOT, table: moduleTable(), cache, beforeOutsideFile() {} });
  return (url) => loader.import(url.href) as Promise<never>;
}

function moduleTable(): ModuleTable {
  return new ModuleTable(new URL('bundle/modules.txt', ROOT), convertLazily);
}

const convertLazily: typeof convert = (source) =>
  createRequire(ROOT)('./src/startup/convert.js').convert(source);

/** Undefined for a user without a home directory. */
function cacheFile(role: string): string | undefined {
  const identity = [ROOT, process.execPath, process.version, process.arch, role];
  try {
    return path.join(cacheDirectory('code'), `${checksum(identity.join('\n'))}.v8`);
  } catch {
    return undefined;
  }
}
