/**
 * Compiles a source file into a function that evaluates it. The result is cached for the life of this
 * process, so a restart of a node reads and parses nothing.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { Script } from 'node:vm';
import type { FileSites } from '../../../core/code-coverage.ts';
import { isDebugged } from '../../../env/real/stall-monitor.ts';
import { SIMULATED_GLOBALS } from '../global-names.ts';
import { type CompilerSettings, tsconfigOf } from './compiler-settings.ts';
import type { ProbeArguments } from './coverage-log.ts';
import {
  columnWithoutProbes,
  IN_PACKAGE,
  type Insertions,
  PROBE_PARAMETERS,
  withProbes,
} from './coverage-probes.ts';
import { fileOf } from './module-id.ts';
import { withProjectCompiler } from './project-compiler.ts';
import { rewritten } from './rewrite.ts';
import { type Assignment, assignmentsIn, globalsIn } from './scan.ts';
import { inlineMapOf, LinkedMap, type SourceLocation, withoutLink } from './source-maps.ts';
import { GENERATED, type Transformed, transform } from './transform.ts';
import { nearestFile } from './tsconfig.ts';

/** The arguments of a module's body, in this order. */
const PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname', ...Object.values(GENERATED)];

/** The name of the function around a module, which stack traces omit. */
export const WRAPPER = '__sim_module';

export interface Instance {
  readonly body: (this: unknown, ...args: unknown[]) => unknown;
  /** Reads the globals again, after the program has replaced one. */
  readonly rebind: (globals: object) => void;
}

export interface Compiled extends Pick<Transformed, 'hasTopLevelAwait' | 'imports'> {
  /** Whether the body's `require` stands for static imports. */
  readonly isTransformed: boolean;
  readonly isEsModule: boolean;
  /** TypeScript that compiles to CommonJS, whose default imports follow the `__esModule` flag. */
  readonly hasInterop: boolean;
  /** Sloppy code can, and so can code that finds the real global object. */
  readonly mayCreateGlobals: boolean;
  /** Whether any of its imports has the attribute `type: 'json'`. */
  readonly declaresJson: boolean;
  readonly assignments: readonly Assignment[];
  /** Null for a JSON file, which has `text`. */
  readonly instantiate: ((globals: object, ...probes: ProbeArguments | []) => Instance) | null;
  /** Set if it has coverage probes. */
  readonly probes?: { readonly sites: FileSites; readonly insertions: Insertions };
  readonly text?: string;
}

export interface CompileOptions {
  /** Replaces the content of the file, which then need not exist. */
  readonly text: string | undefined;
  readonly settings: CompilerSettings;
}

const NEEDS_COMPILER = /\.([cm]?tsx?|jsx)$/;
const STRICT_FILE = /^(?:\s|\/\/.*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*['"]use strict['"]/;
const JSON_ATTRIBUTE = /\btype['"]?\s*:\s*['"`]json['"`]/;
const EVALUATES_TEXT = /\b(Function|eval)\b\)?\(/;

interface Entry {
  readonly version: string;
  readonly compiled: Compiled;
  sourceMap: string | SourceMap | null;
  /** Null if the file has none; undefined until it is needed. */
  linkedMap?: LinkedMap | null;
}

const cache = new Map<string, Entry>();
let isForStepping = false;

/** While `replay` runs, modules get source maps, and no probes: in a debugger, each would be a step. */
export async function compiledForStepping<T>(replay: () => Promise<T>): Promise<T> {
  isForStepping = true;
  try {
    return await replay();
  } finally {
    isForStepping = false;
  }
}

/** Compiles the file, unless it is unchanged since the last time. */
export function compileFile(file: string, { text, settings }: CompileOptions): Compiled {
  const stats = text === undefined ? statSync(file) : undefined;
  const variant = NEEDS_COMPILER.test(file) && JSON.stringify(settings);
  const version = `${variant} ${isForStepping} ${text ?? `${stats!.mtimeMs} ${stats!.size}`}`;
  if (cache.get(file)?.version !== version) cache.set(file, { version, ...compile(file, text, settings) });
  return cache.get(file)!.compiled;
}

export function isProgramFile(file: string): boolean {
  return cache.has(file);
}

/** Maps a position in the evaluated code to the source. Both count from 1. */
export function sourcePosition(file: string, line: number, evaluated: number): readonly [number, number] {
  const entry = cache.get(file);
  const probes = entry?.compiled.probes;
  const column = probes === undefined ? evaluated : columnWithoutProbes(probes.insertions, line, evaluated);
  if (entry === undefined || entry.sourceMap === null) return [line, column];
  if (typeof entry.sourceMap === 'string') entry.sourceMap = new SourceMap(JSON.parse(entry.sourceMap));
  const found = entry.sourceMap.findEntry(line - 1, column - 1);
  return 'originalLine' in found ? [found.originalLine + 1, found.originalColumn + 1] : [line, column];
}

/**
 * Takes a position as a stack trace has it, and follows the source map of the user's own build, if the file
 * has one: from `dist/store.js` to `src/store.ts`. It reads the real disk.
 */
export function authoredLocation(location: SourceLocation): SourceLocation {
  const entry = cache.get(location.file);
  if (entry === undefined) return location;
  if (entry.linkedMap === undefined) {
    const file = fileOf(location.file);
    entry.linkedMap = (existsSync(file) && LinkedMap.of(file, readFileSync(file, 'utf8'))) || null;
  }
  return entry.linkedMap?.locate(location) ?? location;
}

function compile(
  file: string,
  replacement: string | undefined,
  settings: CompilerSettings,
): Omit<Entry, 'version'> {
  const content = replacement ?? readFileSync(file, 'utf8');
  const text = content.replace(/^\uFEFF/, '').replace(/^#!/, '//');
  // Positions in a replacement say nothing about the file.
  const origin = { file, text, isFileText: replacement === undefined };
  const evaluatesText = EVALUATES_TEXT.test(text);
  const plain = {
    hasTopLevelAwait: false,
    imports: [],
    isTransformed: false,
    isEsModule: false,
    hasInterop: false,
    assignments: [],
    declaresJson: JSON_ATTRIBUTE.test(text),
    mayCreateGlobals: !file.endsWith('.json') && (evaluatesText || !STRICT_FILE.test(text.slice(0, 4096))),
  };
  if (file.endsWith('.json')) return { compiled: { ...plain, instantiate: null, text }, sourceMap: null };
  const isModule = isDeclaredModule(file);
  const needsCompiler = NEEDS_COMPILER.test(file);
  if (!isModule && !needsCompiler && !/(?<![.\w$])import\s*\(/.test(text)) {
    try {
      return {
        compiled: { ...plain, ...wrap(text, { ...origin, sourceMap: null }, 'function') },
        sourceMap: null,
      };
    } catch {
      // As in Node, a file of no declared type may be an ES module. Otherwise the error is raised again.
    }
  }
  const { compiler, compilerOptions } = settings;
  const tsconfig = needsCompiler ? tsconfigOf(file, settings) : undefined;
  const precompiled =
    compiler !== 'esbuild' && /\.[cm]?tsx?$/.test(file)
      ? withProjectCompiler(text, file, tsconfig, compiler === 'ts-node' && !isModule, compilerOptions)
      : undefined;
  // Applied a second time, the tsconfig.json would undo what ts-node's own options have overridden.
  const { code, sourceMap, hasTopLevelAwait, imports } =
    precompiled === undefined ? transform(withoutLink(text), file, tsconfig) : transform(precompiled, file);
  const isEsModule = isModule || /^module\.exports = __toCommonJS/m.test(code) || imports.length > 0;
  const wrapped = wrap(
    code,
    { ...origin, sourceMap },
    hasTopLevelAwait ? 'async function' : 'function',
    isEsModule,
  );
  const kind = {
    declaresJson: plain.declaresJson,
    isTransformed: true,
    isEsModule,
    hasInterop: needsCompiler && !isModule,
  };
  const mayCreateGlobals =
    isEsModule || STRICT_FILE.test(precompiled?.slice(0, 64) ?? '') ? evaluatesText : plain.mayCreateGlobals;
  return { compiled: { ...kind, mayCreateGlobals, hasTopLevelAwait, imports, ...wrapped }, sourceMap };
}

interface Origin {
  readonly file: string;
  readonly text: string;
  readonly isFileText: boolean;
  readonly sourceMap: string | null;
}

/** Nested functions, so that the code may declare its own `process` or `__dirname`. */
function wrap(
  original: string,
  { file: filename, text, isFileText, sourceMap }: Origin,
  keyword: string,
  isStrict = false,
): Pick<Compiled, 'instantiate' | 'assignments' | 'probes'> {
  const code = rewritten(original, filename, sourceMap);
  const probed =
    !isForStepping && isFileText && code === original ? withProbes(code, filename, sourceMap) : undefined;
  const globals = `{${[...SIMULATED_GLOBALS, ...globalsIn(code)].join(',')}}`;
  const head =
    `(function (${globals}, ${PROBE_PARAMETERS}) { return { rebind(g) { (${globals} = g); }, ` +
    `body: function ${WRAPPER}(${PARAMETERS}) { ` +
    `return (${keyword} () {${isStrict ? '"use strict";' : ''}`;
  const body = `${probed?.code ?? code}\n}).call(this); } }; })`;
  let script: Script;
  if (isForStepping || isDebugged()) {
    const layout = { text, sourceMap, insertions: probed?.insertions, headLength: head.length };
    const isMapped = sourceMap !== null || !IN_PACKAGE.test(filename);
    const map = isMapped ? inlineMapOf({ ...layout, file: fileOf(filename) }) : '';
    // The positions are the same as below, but not every debugger applies a line offset to a source map.
    script = new Script(`${head}${body}\n${map}`, { filename, columnOffset: -head.length });
  } else script = new Script(`${head}\n${body}`, { filename, lineOffset: -1 });
  return {
    instantiate: script.runInThisContext(),
    assignments: assignmentsIn(code, keyword !== 'function'),
    ...(probed && { probes: { sites: probed.sites, insertions: probed.insertions } }),
  };
}

function isDeclaredModule(file: string): boolean {
  if (/\.[cm][jt]s$/.test(file)) return /\.m[jt]s$/.test(file);
  const manifest = nearestFile('package.json', file);
  return (
    manifest !== undefined &&
    JSON.parse(readFileSync(manifest, 'utf8').replace(/^\uFEFF/, '')).type === 'module'
  );
}
