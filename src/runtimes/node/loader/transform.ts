/**
 * Converts ES modules and TypeScript to CommonJS, one file at a time. Node evaluates an ES module once per
 * process, whereas a function can be called again for every start of every node.
 */
import path from 'node:path';
import {
  type BuildFailure,
  buildSync,
  type Loader,
  stop,
  type TransformOptions,
  transformSync,
} from 'esbuild';
import { isServiceFailure } from '../../../core/esbuild-service.ts';
import { type MappedCode, withAwaitsAsCalls, withAwaitsRestored } from './top-level-await.ts';

export interface Transformed {
  /** Uses `require` for static imports, and the names in `GENERATED` for the rest. */
  readonly code: string;
  /** JSON. */
  readonly sourceMap: string;
  readonly hasTopLevelAwait: boolean;
  /** The specifiers of its static imports, in order. */
  readonly imports: readonly string[];
}

/** What the module's own `require`, `import()` and `import.meta` become. */
export const GENERATED = { require: '__sim_require', import: '__sim_import', meta: '__sim_meta' } as const;

const DYNAMIC_IMPORT = /Promise\.resolve\(\)\.then\(\(\) => __toESM\d*\(require\(/g;
const STATIC_IMPORT =
  /^(?:var \S+ = (?:__toESM\d*\()?|__reExport\d*\(\S+, )?require\(("(?:[^"\\]|\\.)*")\)/gm;

/** Throws a `SyntaxError` that gives the position. */
export function transform(source: string, file: string, tsconfig?: string): Transformed {
  const loader = (/\.[cm]?(tsx?|jsx)$/.exec(file)?.[1] ?? 'js') as Loader;
  const input = { file, tsconfig, loader };
  try {
    return finished(runEsbuild(source, input, TO_COMMON_JS), false);
  } catch (error) {
    const { errors = [] } = error as Partial<BuildFailure>;
    const awaits = errors.filter(({ text }) => text.startsWith('Top-level await'));
    if (awaits.length === 0 || awaits.length < errors.length) throw syntaxError(error, file);
    return finished(convertedWithAwaits(source, input), true);
  }
}

interface Input {
  readonly file: string;
  readonly tsconfig: string | undefined;
  readonly loader: Loader;
}

function convertedWithAwaits(source: string, input: Input): MappedCode {
  const { code, map } = withAwaitsAsCalls(runEsbuild(source, input, TO_STANDARD_JS));
  const link = `//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
  const plain: Input = { file: input.file, tsconfig: undefined, loader: 'js' };
  return withAwaitsRestored(runEsbuild(`${code}\n${link}`, plain, TO_COMMON_JS));
}

/** The parser reads neither types nor import assertions, and `await using` must become an expression. */
const TO_STANDARD_JS = { supported: { 'import-assertions': false, using: false } } as const;

const TO_COMMON_JS = {
  format: 'cjs',
  supported: { 'dynamic-import': false },
  define: { require: GENERATED.require, 'import.meta': GENERATED.meta },
} as const;

function runEsbuild(...args: Parameters<typeof callService>): MappedCode {
  try {
    return callService(...args);
  } catch (error) {
    if (!isServiceFailure(error)) throw error;
    void stop();
    return callService(...args);
  }
}

function callService(
  contents: string,
  { file, tsconfig, loader }: Input,
  conversion: Pick<TransformOptions, 'format' | 'supported' | 'define'>,
): MappedCode {
  const options = {
    ...conversion,
    target: `node${process.versions.node}`,
    sourcemap: 'external',
    sourcesContent: false,
    logLevel: 'silent',
  } satisfies TransformOptions;
  if (tsconfig === undefined) return transformSync(contents, { ...options, loader });
  // Only a build reads a tsconfig.json and those that it extends.
  const absWorkingDir = path.dirname(file);
  const build = { ...options, stdin: { contents, loader }, tsconfig, absWorkingDir, outfile: 'out.js' };
  const { outputFiles } = buildSync({ ...build, write: false });
  const textOf = (suffix: string) => outputFiles.find((each) => each.path.endsWith(suffix))!.text;
  return { code: textOf('.js'), map: textOf('.map') };
}

function finished({ code, map }: MappedCode, hasTopLevelAwait: boolean): Transformed {
  // Padded, so that the source map stays correct.
  const dynamic = code.replace(DYNAMIC_IMPORT, (call) => `((${GENERATED.import}(`.padStart(call.length));
  return {
    code: dynamic,
    sourceMap: map,
    hasTopLevelAwait,
    imports: [...code.matchAll(STATIC_IMPORT)].map(([, quoted]) => JSON.parse(quoted!) as string),
  };
}

function syntaxError(error: unknown, file: string): unknown {
  const { errors = [] } = error as Partial<BuildFailure>;
  const first = errors.find(({ text }) => !text.startsWith('Top-level await'));
  if (first === undefined) return error;
  const { line = 1, column = 0 } = first.location ?? {};
  return new SyntaxError(`${first.text} (${file}:${line}:${column + 1})`);
}
