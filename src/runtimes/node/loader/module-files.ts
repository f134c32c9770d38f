/**
 * Where one program's modules come from: the real disk, or else the simulated one, such as its data
 * directory.
 */
import type fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { BadInputError } from '../../../core/errors.ts';
import { dataDirectory } from '../../../sim/kernel/fs/file-tree.ts';
import type { NodeHost } from '../host.ts';
import type { Launch } from '../launch/job.ts';
import { hookOf } from '../launch/node-command.ts';
import type { Compiled } from './compile.ts';
import { type CompilerSettings, compilerSettings, tsconfigOf } from './compiler-settings.ts';
import { ModuleHooks } from './module-hooks.ts';
import { fileOf, withSuffixOf } from './module-id.ts';
import type { ImportKind, Sources } from './sources.ts';
import { readTsconfig } from './tsconfig.ts';

/** What loading modules needs from a program. */
export interface LoaderHost extends NodeHost {
  readonly spec: Launch;
  readonly globals: Record<PropertyKey, unknown>;
  /** Ends the run with this message, and returns the error to throw. */
  reject(message: string): Error;
}

const IS_PATH = /^(\.{0,2}\/|\.{1,2}$|file:)/;
/** A name that starts with `#` is one of a package's `imports`. */
const QUERY_OR_FRAGMENT = /(?<=.)[?#].*/s;
const SUFFIXES = { import: [''], require: ['', '.js', '.json', '/index.js', '/index.json'] } as const;

export class ModuleFiles {
  /** See `NodeOptions.hooks`. */
  readonly hooks = new Set<string>();
  readonly loaderHooks = new ModuleHooks({
    resolve: (specifier, parent, kind) => this.#resolve(specifier, fileOf(parent), kind),
    text: (file) => this.#text(file),
    isEsModule: (file) => this.#compiled(file, undefined).isEsModule,
    unsupported: (api) => this.#host.unsupported(api),
  });
  readonly #host: LoaderHost;
  readonly #sources: Sources;
  readonly #simulated = new Set<string>();
  readonly #dataPrefix: string;
  /** A compiler reads its settings once, before it compiles the first file. */
  #fixed: { readonly settings: CompilerSettings; readonly hookCount: number } | undefined;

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
    if (kind === 'require') return this.#find(specifier, parent, kind);
    if (specifier.startsWith('data:')) this.#host.unsupported('importing a data: URL');
    const suffix = QUERY_OR_FRAGMENT.exec(specifier)?.[0];
    if (suffix === undefined) return this.#find(specifier, parent, kind);
    return withSuffixOf(suffix, this.#find(specifier.slice(0, -suffix.length), parent, kind));
  }

  #find(specifier: string, parent: string, kind: ImportKind): string {
    const mapsPaths = this.hooks.has('tsconfig-paths') || this.hooks.has('tsx');
    const found = this.#sources.resolve(specifier, parent, kind, mapsPaths, this.#settings());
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
      const found = this.#sources.resolve(
        specifier,
        path.join(project, '[project]'),
        kind,
        false,
        this.#settings(),
      );
      if ('id' in found) return found.id;
    }
    return undefined;
  }

  /**
   * The modules that the section `ts-node` of a file's tsconfig.json preloads. Those that only install a hook
   * are added to `hooks` instead.
   */
  tsNodePreloads(file: string): string[] {
    const tsconfig = tsconfigOf(file, this.#settings());
    if (tsconfig === undefined) return [];
    const { tsNode, requireBase } = readTsconfig(tsconfig);
    return (tsNode.require ?? []).flatMap((specifier) => {
      const hook = hookOf(specifier);
      if (hook === undefined) return this.resolve(specifier, requireBase!, 'require');
      this.hooks.add(hook);
      return [];
    });
  }

  #settings(): CompilerSettings {
    if (this.#fixed?.hookCount === this.hooks.size) return this.#fixed.settings;
    if (this.hooks.size === 0) return { compiler: 'other' };
    const { command, projects = [] } = this.#host.spec;
    const { env } = this.#host.builtin<NodeJS.Process>('process');
    return this.#orRejected(() =>
      compilerSettings(this.hooks, env, command.tsconfig, [this.#host.cwd(), ...projects]),
    );
  }

  text(id: string): string {
    return this.loaderHooks.textOf(id) ?? this.#text(fileOf(id));
  }

  #text(file: string): string {
    if (!this.#simulated.has(file)) return this.#sources.text(file);
    return this.#host.builtin<typeof fs>('fs').readFileSync(file, 'utf8');
  }

  /** `text` replaces the content of the file. */
  compiled(id: string, text = this.loaderHooks.textOf(id)): Compiled {
    return this.#compiled(fileOf(id), text);
  }

  #compiled(file: string, replacement: string | undefined): Compiled {
    const text = replacement ?? (this.#simulated.has(file) ? this.#text(file) : undefined);
    const settings = this.#settings();
    if (/\.[cm]?tsx?$/.test(file)) this.#fixed = { settings, hookCount: this.hooks.size };
    return this.#orRejected(() => this.#sources.compiled(file, { text, settings }));
  }

  #orRejected<T>(fn: () => T): T {
    try {
      return fn();
    } catch (error) {
      throw error instanceof BadInputError ? this.#host.reject(error.message) : error;
    }
  }
}
