/**
 * One program's `Module` class. `require` goes through the same replaceable functions as in Node, which is
 * how tracing libraries, path aliases and compilers hook into it.
 */
import { isBuiltin } from 'node:module';
import path from 'node:path';
import { isOwnEntryPoint } from './sources.ts';

export interface Module {
  id: string;
  filename: string;
  path: string;
  parent: Module | null | undefined;
  children: Module[];
  paths: string[];
  exports: unknown;
  loaded: boolean;
  require(specifier: string): unknown;
  load(file: string): void;
  _compile(text: string, file: string): unknown;
}

export interface ModuleClass {
  new (id?: string, parent?: Module | null): Module;
  prototype: Module;
  _cache: Record<string, Module | undefined>;
  _extensions: Record<string, (module: Module, file: string) => unknown>;
  _load(specifier: string, parent?: Module | null, isMain?: boolean): unknown;
  _resolveFilename(
    specifier: string,
    parent?: Pick<Module, 'filename' | 'paths'> | null,
    isMain?: boolean,
    options?: { paths?: readonly string[] },
  ): string;
  _nodeModulePaths(directory: string): string[];
}

/** The loader's part of the work. */
export interface ModuleBackend {
  resolve(specifier: string, parent: string): string;
  /** The exports of a module that `_resolveFilename` has found. */
  exportsOf(id: string, parent: Module | null): unknown;
  text(file: string): string;
  /** Evaluates the file, or `text` in its place. */
  run(module: Module, file: string, text?: string): unknown;
  cwd(): string;
  /** The directories of `NODE_PATH`. */
  globalPaths(): readonly string[];
}

const modulePaths = new Map<string, readonly string[]>();

function nodeModulePaths(directory: string): readonly string[] {
  let paths = modulePaths.get(directory);
  if (paths === undefined) {
    const above = directory === path.dirname(directory) ? [] : nodeModulePaths(path.dirname(directory));
    paths =
      path.basename(directory) === 'node_modules' ? above : [path.join(directory, 'node_modules'), ...above];
    modulePaths.set(directory, paths);
  }
  return paths;
}

export function moduleClass(backend: ModuleBackend): ModuleClass {
  // A function, because libraries call it without `new` on objects of their own.
  const Module = function Module(this: Module, id = '', parent?: Module | null): void {
    this.id = id;
    this.path = path.dirname(id);
    this.exports = {};
    this.filename = id;
    this.loaded = false;
    this.children = [];
    this.paths = [];
    this.parent = parent;
    parent?.children?.push(this);
  } as unknown as ModuleClass;

  function compile(this: Module, text: string, file: string): unknown {
    return backend.run(this, file, text);
  }
  Object.assign(Module.prototype, {
    require(this: Module, specifier: string): unknown {
      return Module._load(specifier, this, false);
    },
    load(this: Module, file: string): void {
      this.filename = file;
      this.paths = Module._nodeModulePaths(path.dirname(file));
      (Module._extensions[path.extname(file)] ?? Module._extensions['.js']!)(this, file);
      this.loaded = true;
    },
    _compile: compile,
  });

  /** What Node tries besides the standard places: registered extensions, and added directories. */
  const alternatives = (specifier: string, paths: readonly string[] = []): string[] => {
    const added = [
      ...paths.filter((each) => path.basename(each) !== 'node_modules'),
      ...backend.globalPaths(),
    ];
    const stems = /^[./]/.test(specifier)
      ? []
      : added.map((each) => path.resolve(backend.cwd(), each, specifier));
    const extensions = Object.keys(Module._extensions).filter((each) => !/^\.(js|json|node)$/.test(each));
    return [...stems, ...extensions.map((each) => specifier + each)];
  };

  const statics: Omit<ModuleClass, 'prototype'> = {
    _cache: Object.create(null),
    _extensions: Object.assign(Object.create(null), {
      '.js': (module: Module, file: string) =>
        module._compile === compile ? backend.run(module, file) : module._compile(backend.text(file), file),
      '.json': (module: Module, file: string) => backend.run(module, file),
      '.node': (module: Module, file: string) => backend.exportsOf(file, module),
    }),
    _nodeModulePaths: (directory) => [...nodeModulePaths(directory)],
    _load(specifier, parent, isMain) {
      const id = Module._resolveFilename(specifier, parent, isMain);
      const isFile = path.isAbsolute(id) || isOwnEntryPoint(id);
      return backend.exportsOf(isFile || id.startsWith('node:') ? id : `node:${id}`, parent ?? null);
    },
    _resolveFilename(specifier, parent, _isMain, options) {
      const inDirectory = (directory: string) => path.resolve(backend.cwd(), directory, 'index.js');
      const origins = options?.paths?.map(inDirectory) ?? [
        parent?.filename && path.isAbsolute(parent.filename) ? parent.filename : inDirectory('.'),
      ];
      let failure: unknown;
      const attempt = (each: string): string | undefined => {
        for (const origin of origins)
          try {
            return backend.resolve(each, origin);
          } catch (error) {
            failure ??= error;
          }
        return undefined;
      };
      let id = attempt(specifier);
      if (isBuiltin(specifier) && id?.endsWith(specifier) && !path.isAbsolute(id)) return specifier;
      if (id === undefined) for (const each of alternatives(specifier, parent?.paths)) id ??= attempt(each);
      if (id !== undefined) return id;
      throw (
        failure ?? Object.assign(new Error(`Cannot find module '${specifier}'`), { code: 'MODULE_NOT_FOUND' })
      );
    },
  };
  return Object.assign(Module, statics);
}
