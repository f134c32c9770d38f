/** Finds and compiles the modules of one run. A run sees each file as it was when first loaded. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { moduleResolve } from 'import-meta-resolve';
import { noteInput } from '../../../input-files.ts';
import { type Compiled, type CompileOptions, compileFile } from './compile.ts';
import { type CompilerSettings, tsconfigOf } from './compiler-settings.ts';
import { mappedPaths, readTsconfig, type Tsconfig } from './tsconfig.ts';

export type ImportKind = 'import' | 'require';

/** The name of the importing file for what the command line names. */
export const STARTUP = '[startup]';

const IMPORT_CONDITIONS = new Set(['node', 'import', 'module-sync']);
/** faultline's own entry points are shared with the control process, wherever they are imported. */
const OWN_PACKAGE = /^faultline(\/|$)/;

const TYPESCRIPT = /\.[cm]?tsx?$/;

export type Resolution = { readonly id: string } | { readonly error: NodeJS.ErrnoException };

export class Sources {
  readonly #resolutions = new Map<string, Resolution>();
  readonly #compiled = new Map<string, Compiled>();
  readonly #texts = new Map<string, string>();
  readonly #tsconfigs = new Map<string, Tsconfig>();
  readonly #outside: <T>(fn: () => T) => T;

  /** `outside` runs a function that uses the real machine. */
  constructor(outside: <T>(fn: () => T) => T) {
    this.#outside = outside;
  }

  /**
   * An absolute path, `node:NAME` or `faultline[/NAME]`, or Node's error if there is no such module. The
   * `paths` of a tsconfig.json apply in TypeScript files, and with `mapsPaths` in the project's other files.
   */
  resolve(
    specifier: string,
    parent: string,
    kind: ImportKind,
    mapsPaths: boolean,
    settings: CompilerSettings,
  ): Resolution {
    const key = `${kind}${mapsPaths}\0${settings.tsconfig}\0${settings.baseUrl}\0${parent}\0${specifier}`;
    let resolution = this.#resolutions.get(key);
    if (resolution === undefined) {
      resolution = this.#outside(() => {
        const id =
          mapsPaths || TYPESCRIPT.test(parent) ? this.#mapped(specifier, parent, settings) : undefined;
        return id === undefined ? tryResolve(specifier, parent, kind) : { id };
      });
      this.#resolutions.set(key, resolution);
    }
    return resolution;
  }

  #mapped(specifier: string, parent: string, settings: CompilerSettings): string | undefined {
    if (/^[./]/.test(specifier) || isBuiltin(specifier) || isOwnEntryPoint(specifier)) return undefined;
    const file = /[\\/]node_modules[\\/]/.test(parent) ? undefined : tsconfigOf(parent, settings);
    if (file === undefined) return undefined;
    if (!this.#tsconfigs.has(file)) this.#tsconfigs.set(file, readTsconfig(file));
    const tsconfig = this.#tsconfigs.get(file)!;
    const baseUrl =
      settings.baseUrl === undefined ? tsconfig.baseUrl : path.resolve(path.dirname(file), settings.baseUrl);
    for (const stem of mappedPaths({ ...tsconfig, baseUrl }, specifier)) {
      const id = asTypeScript(stem, parent);
      if (id !== undefined) return id;
    }
    return undefined;
  }

  compiled(file: string, options: CompileOptions): Compiled {
    noteInput(file);
    // A hook passes most files on unchanged.
    if (options.text !== undefined && options.text !== this.#texts.get(file))
      return this.#outside(() => compileFile(file, options));
    const { compiler, tsconfig, compilerOptions } = options.settings;
    const key = `${compiler}\0${tsconfig}\0${JSON.stringify(compilerOptions)}\0${file}`;
    let compiled = this.#compiled.get(key);
    if (compiled === undefined) {
      compiled = this.#outside(() => compileFile(file, { ...options, text: undefined }));
      this.#compiled.set(key, compiled);
    }
    return compiled;
  }

  text(file: string): string {
    noteInput(file);
    if (!this.#texts.has(file))
      this.#texts.set(
        file,
        this.#outside(() => readFileSync(file, 'utf8')),
      );
    return this.#texts.get(file)!;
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
    const id =
      TYPESCRIPT.test(parent) || parent.endsWith(STARTUP) ? asTypeScript(specifier, parent) : undefined;
    return id === undefined ? { error: error as Error } : { id };
  }
}

/** TypeScript names a file without its extension, or with that of the output. */
function asTypeScript(specifier: string, parent: string): string | undefined {
  if (specifier.startsWith('.') || path.isAbsolute(specifier)) {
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
