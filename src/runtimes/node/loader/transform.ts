/**
 * Converts ES modules and TypeScript to CommonJS, one file at a time. Node evaluates an ES module once per
 * process, whereas a function can be called again for every start of every node.
 */
import path from 'node:path';
import {
  type BuildFailure,
  buildSync,
  type Loader,
  type Message,
  type TransformOptions,
  transformSync,
} from 'esbuild';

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

/**
 * esbuild rejects top-level await in CommonJS output, but reports each position. These stand in for it during
 * the conversion: unary operators, which have the precedence of `await`, and a label on a `for` loop.
 */
const AWAIT = '~+~+~';
const FOR_AWAIT = '$fa$:';
const LOOP = /(?<![\w$])(([\w$]+)\s*:\s*)?(for\s+)~\+~\+~/g;

const DYNAMIC_IMPORT = /Promise\.resolve\(\)\.then\(\(\) => __toESM\d*\(require\(/g;
const STATIC_IMPORT =
  /^(?:var \S+ = (?:__toESM\d*\()?|__reExport\d*\(\S+, )?require\(("(?:[^"\\]|\\.)*")\)/gm;

/** Throws a `SyntaxError` that gives the position. */
export function transform(source: string, file: string, tsconfig?: string): Transformed {
  const loader = (/\.[cm]?(tsx?|jsx)$/.exec(file)?.[1] ?? 'js') as Loader;
  return transformed(source, { file, tsconfig, loader }, source.includes('??'));
}

interface Input {
  readonly file: string;
  readonly tsconfig: string | undefined;
  readonly loader: Loader;
}

function transformed(source: string, input: Input, mayCoalesce: boolean): Transformed {
  const { file } = input;
  try {
    return convert(source, input, false);
  } catch (error) {
    const { errors = [] } = error as Partial<BuildFailure>;
    const awaits = errors.filter(({ text }) => text.startsWith('Top-level await'));
    if (awaits.length === 0 || awaits.length < errors.length) throw syntaxError(error, file);
    if (!mayCoalesce) return convert(withoutAwaits(source, awaits), input, true);
    return transformed(withoutCoalescing(source, input), { file, tsconfig: undefined, loader: 'js' }, false);
  }
}

/**
 * The stand-in for `await` yields a number, so esbuild would drop the right side of `await x ?? y`.
 * An earlier pass therefore rewrites `??` as a comparison.
 */
function withoutCoalescing(source: string, input: Input): string {
  const { code, map } = runEsbuild(source, input, { supported: { 'nullish-coalescing': false } });
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
}

const TO_COMMON_JS = {
  format: 'cjs',
  supported: { 'dynamic-import': false },
  define: { require: GENERATED.require, 'import.meta': GENERATED.meta },
} as const;

function runEsbuild(
  contents: string,
  { file, tsconfig, loader }: Input,
  conversion: Pick<TransformOptions, 'format' | 'supported' | 'define'>,
): { code: string; map: string } {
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

function convert(source: string, input: Input, hasTopLevelAwait: boolean): Transformed {
  const { code, map } = runEsbuild(source, input, TO_COMMON_JS);
  // Padded, so that the source map stays correct.
  const dynamic = code.replace(DYNAMIC_IMPORT, (call) => `((${GENERATED.import}(`.padStart(call.length));
  return {
    code: hasTopLevelAwait ? withAwaits(dynamic) : dynamic,
    sourceMap: map,
    hasTopLevelAwait,
    imports: [...code.matchAll(STATIC_IMPORT)].map(([, quoted]) => JSON.parse(quoted!) as string),
  };
}

function withoutAwaits(source: string, awaits: readonly Message[]): string {
  const lines = source.split(/\r\n|[\n\r\u2028\u2029]/);
  for (const { location } of awaits) {
    const bytes = Buffer.from(lines[location!.line - 1]!);
    bytes.write(AWAIT, location!.column);
    lines[location!.line - 1] = bytes.toString();
  }
  const continued = new Set([...source.matchAll(/\bcontinue +([\w$]+)/g)].map(([, label]) => label));
  // A label to which the body continues must stay right in front of its loop.
  return lines
    .join('\n')
    .replace(LOOP, (_, prefix: string = '', label: string, loop: string) =>
      continued.has(label) ? FOR_AWAIT + prefix + loop : prefix + FOR_AWAIT + loop,
    );
}

function withAwaits(code: string): string {
  return code.replaceAll(AWAIT, 'await ').replace(/\$fa\$:(\s*(?:[\w$]+:\s*)?)for\b/g, '$1for await');
}

function syntaxError(error: unknown, file: string): unknown {
  const { errors = [] } = error as Partial<BuildFailure>;
  const first = errors.find(({ text }) => !text.startsWith('Top-level await'));
  if (first === undefined) return error;
  const { line = 1, column = 0 } = first.location ?? {};
  return new SyntaxError(`${first.text} (${file}:${line}:${column + 1})`);
}
