/** Finds and compiles the modules of one run. A run sees each file as it was when first loaded. */
import { existsSync, realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { moduleResolve } from 'import-meta-resolve';
import { type Compiled, compileFile } from './compile.ts';

export type ImportKind = 'import' | 'require';

const IMPORT_CONDITIONS = new Set(['node', 'import', 'module-sync']);
/** faultline's own entry points are shared with the control process, wherever they are imported. */
const OWN_PACKAGE = /^faultline(\/|$)/;

type Resolution = { readonly id: string } | { readonly error: NodeJS.ErrnoException };

export class Sources {
  readonly #resolutions = new Map<string, Resolution>();
  readonly #compiled = new Map<string, Compiled>();
  readonly #outside: <T>(fn: () => T) => T;

  /** `outside` runs a function that uses the real machine. */
  constructor(outside: <T>(fn: () => T) => T) {
    this.#outside = outside;
  }

  /** An absolute path, `node:NAME` or `faultline[/NAME]`. Throws Node's error if there is no such module. */
  resolve(specifier: string, parent: string, kind: ImportKind): string {
    const key = `${kind}\0${parent}\0${specifier}`;
    let resolution = this.#resolutions.get(key);
    if (resolution === undefined) {
      resolution = this.#outside(() => tryResolve(specifier, parent, kind));
      this.#resolutions.set(key, resolution);
    }
    if ('id' in resolution) return resolution.id;
    const { message, code } = resolution.error;
    throw Object.assign(new Error(message), { code });
  }

  compiled(file: string): Compiled {
    let compiled = this.#compiled.get(file);
    if (compiled === undefined) {
      compiled = this.#outside(() => compileFile(file));
      this.#compiled.set(file, compiled);
    }
    return compiled;
  }

  ownEntryPoint(specifier: string): object {
    return this.#outside(() => createRequire(import.meta.url)(specifier));
  }
}

export function isOwnEntryPoint(id: string): boolean {
  return OWN_PACKAGE.test(id);
}

function tryResolve(specifier: string, parent: string, kind: ImportKind): Resolution {
  if (isBuiltin(specifier)) return { id: `node:${specifier.replace(/^node:/, '')}` };
  if (isOwnEntryPoint(specifier)) return { id: specifier };
  try {
    if (kind === 'require') return { id: createRequire(parent).resolve(specifier) };
    const url = moduleResolve(specifier, pathToFileURL(parent), IMPORT_CONDITIONS);
    return { id: url.protocol === 'node:' ? url.href : fileURLToPath(url) };
  } catch (error) {
    const id = /\.[cm]?tsx?$/.test(parent) ? asTypeScript(specifier, parent) : undefined;
    return id === undefined ? { error: error as Error } : { id };
  }
}

/** TypeScript names a file without its extension, or with that of the output. */
function asTypeScript(specifier: string, parent: string): string | undefined {
  if (specifier.startsWith('.')) {
    const stem = path.resolve(path.dirname(parent), specifier);
    const candidates = [stem.replace(/js(x?)$/, 'ts$1'), `${stem}.ts`, `${stem}.tsx`, `${stem}/index.ts`];
    const found = candidates.find((file) => /\.[cm]?tsx?$/.test(file) && existsSync(file));
    if (found !== undefined) return realpathSync(found);
  }
  try {
    return createRequire(parent).resolve(specifier);
  } catch {
    return undefined;
  }
}
