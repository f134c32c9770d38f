/**
 * Where one program's modules come from: the real disk, or else the simulated one, such as its data
 * directory.
 */
import type fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { BadInputError } from '../../../core/errors.ts';
import { dataDirectory } from '../fs/modules.ts';
import type { NodeHost } from '../host.ts';
import type { Launch } from '../launch/job.ts';
import type { Compiled } from './compile.ts';
import { ModuleHooks } from './module-hooks.ts';
import type { ImportKind, Sources } from './sources.ts';

/** What loading modules needs from a program. */
export interface LoaderHost extends NodeHost {
  readonly spec: Launch;
  readonly globals: Record<PropertyKey, unknown>;
  /** Ends the run with this message, and returns the error to throw. */
  reject(message: string): Error;
}

const IS_PATH = /^(\.{0,2}\/|\.{1,2}$|file:)/;
/** They would select other options than those of the nearest tsconfig.json. */
const COMPILER_VARIABLES = {
  esbuild: ['TSX_TSCONFIG_PATH'],
  'ts-node': ['TS_NODE_PROJECT', 'TS_NODE_COMPILER_OPTIONS', 'TS_NODE_BASEURL'],
  other: ['TS_NODE_PROJECT', 'SWC_NODE_PROJECT'],
} as const;
const SUFFIXES = { import: [''], require: ['', '.js', '.json', '/index.js', '/index.json'] } as const;

export class ModuleFiles {
  /** See `NodeOptions.hooks`. */
  readonly hooks = new Set<string>();
  readonly loaderHooks = new ModuleHooks({
    resolve: (specifier, parent, kind) => this.#resolve(specifier, parent, kind),
    text: (file) => this.#text(file),
    isEsModule: (file) => this.#compiled(file, undefined).isEsModule,
    unsupported: (api) => this.#host.unsupported(api),
  });
  readonly #host: LoaderHost;
  readonly #sources: Sources;
  readonly #simulated = new Set<string>();
  readonly #dataPrefix: string;

  constructor(host: LoaderHost, sources: Sources) {
    this.#host = host;
    this.#sources = sources;
    this.#dataPrefix = `${dataDirectory(host.process.machine.id)}/`;
  }

  /** As `Sources.resolve`. */
  resolve(specifier: string, parent: string, kind: ImportKind): string {
    return this.loaderHooks.resolve(specifier, parent, kind);
  }

  #resolve(specifier: string, parent: string, kind: ImportKind): string {
    // Each such URL is a module of its own, whereas modules are kept by file here.
    if (kind === 'import' && /^data:|^(\.{0,2}\/|file:).*[?#]/.test(specifier))
      this.#host.unsupported(
        specifier.startsWith('data:') ? 'importing a data: URL' : `importing "${specifier}"`,
      );
    const mapsPaths = this.hooks.has('tsconfig-paths') || this.hooks.has('tsx');
    const found = this.#sources.resolve(specifier, parent, kind, mapsPaths);
    if ('id' in found) return found.id;
    const id = IS_PATH.test(specifier)
      ? this.#simulatedFile(specifier, parent, kind)
      : this.#projectPackage(specifier, parent, kind);
    if (id !== undefined) return id;
    throw Object.assign(new Error(found.error.message), { code: found.error.code });
  }

  #simulatedFile(specifier: string, parent: string, kind: ImportKind): string | undefined {
    const stem = specifier.startsWith('file:')
      ? fileURLToPath(specifier)
      : path.resolve(path.dirname(parent), specifier);
    const { existsSync, statSync } = this.#host.builtin<typeof fs>('fs');
    const file = SUFFIXES[kind]
      .map((suffix) => stem + suffix)
      .find((each) => existsSync(each) && statSync(each).isFile());
    if (file !== undefined) this.#simulated.add(file);
    return file;
  }

  /** A real data directory is inside the project, so its packages are found from there. */
  #projectPackage(specifier: string, parent: string, kind: ImportKind): string | undefined {
    if (!parent.startsWith(this.#dataPrefix)) return undefined;
    for (const project of this.#host.spec.projects ?? []) {
      const found = this.#sources.resolve(specifier, path.join(project, '[project]'), kind, false);
      if ('id' in found) return found.id;
    }
    return undefined;
  }

  text(file: string): string {
    return this.loaderHooks.textOf(file) ?? this.#text(file);
  }

  #text(file: string): string {
    if (!this.#simulated.has(file)) return this.#sources.text(file);
    return this.#host.builtin<typeof fs>('fs').readFileSync(file, 'utf8');
  }

  /** `text` replaces the content of the file. */
  compiled(file: string, text = this.loaderHooks.textOf(file)): Compiled {
    return this.#compiled(file, text);
  }

  #compiled(file: string, replacement: string | undefined): Compiled {
    const text = replacement ?? (this.#simulated.has(file) ? this.#text(file) : undefined);
    const { hooks } = this;
    const usesEsbuild = hooks.has('tsx') || hooks.has('esbuild-register');
    const compiler = usesEsbuild ? 'esbuild' : hooks.has('ts-node') ? 'ts-node' : 'other';
    if (hooks.size > 0 && /\.[cm]?tsx?$/.test(file)) {
      const { env } = this.#host.builtin<NodeJS.Process>('process');
      const variable = COMPILER_VARIABLES[compiler].find((name) => env[name]);
      if (variable !== undefined)
        throw this.#host.reject(
          `${variable} is not simulated; run the compiled JavaScript, or use --on local`,
        );
    }
    try {
      return this.#sources.compiled(file, { text, compiler });
    } catch (error) {
      throw error instanceof BadInputError ? this.#host.reject(error.message) : error;
    }
  }
}
